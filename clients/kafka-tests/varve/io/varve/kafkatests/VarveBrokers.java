// SPDX-License-Identifier: Apache-2.0
package io.varve.kafkatests;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import kafka.server.KafkaConfig;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.test.JaasUtils;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.common.utils.Utils;

/// The brokers of one cluster. A test that leaves nothing behind leaves them to the next test that
/// wants the same ones: a start costs more than most tests. Owner: one test at a time.
final class VarveBrokers {
    private record Wanted(
            int brokers,
            String listener,
            SecurityProtocol protocol,
            Map<String, String> all,
            Map<Integer, Map<String, String>> each) {}

    private static VarveBrokers idle;

    final Map<Integer, VarveBroker> byId = new TreeMap<>();
    private final Wanted wanted;
    private final Path directory;

    private VarveBrokers(Wanted wanted) throws IOException {
        this.wanted = wanted;
        directory = Files.createTempDirectory("kafka-tests");
        VarveSeeds seeds =
                new VarveSeeds(directory, wanted.protocol() == SecurityProtocol.SASL_PLAINTEXT);
        for (int id = 0; id < wanted.brokers(); id++) {
            byId.put(id, new VarveBroker(new KafkaConfig(settings(id), false), seeds));
        }
    }

    /// Not started, unless they are those of the test before.
    static VarveBrokers of(ClusterConfig config) throws IOException {
        Wanted wanted =
                new Wanted(
                        config.numBrokers(),
                        config.brokerListenerName().value(),
                        config.brokerSecurityProtocol(),
                        config.serverProperties(),
                        config.perServerOverrideProperties());
        VarveBrokers found = idle;
        idle = null;
        if (found != null && found.wanted.equals(wanted)) {
            return found;
        }
        if (found != null) {
            found.close();
        }
        return new VarveBrokers(wanted);
    }

    private Map<String, Object> settings(int id) {
        String listener = wanted.listener();
        Map<String, Object> settings = new HashMap<>(wanted.all());
        settings.putAll(wanted.each().getOrDefault(id, Map.of()));
        settings.put("node.id", String.valueOf(id));
        settings.put("process.roles", "broker");
        settings.put("log.dirs", directory.resolve("data-" + id).toString());
        settings.put("listeners", listener + "://localhost:0");
        settings.put("inter.broker.listener.name", listener);
        settings.put("controller.listener.names", "CONTROLLER");
        settings.put("controller.quorum.bootstrap.servers", "localhost:1");
        settings.put(
                "listener.security.protocol.map",
                listener + ":" + wanted.protocol() + ",CONTROLLER:PLAINTEXT");
        if (wanted.protocol() == SecurityProtocol.SASL_PLAINTEXT) {
            settings.putIfAbsent("sasl.enabled.mechanisms", "PLAIN");
            settings.putIfAbsent("sasl.mechanism.inter.broker.protocol", "PLAIN");
            settings.putIfAbsent(
                    "authorizer.class.name",
                    "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
            settings.putIfAbsent("super.users", "User:" + JaasUtils.KAFKA_PLAIN_ADMIN);
        }
        return settings;
    }

    void start() {
        List<VarveBroker> all = new ArrayList<>(byId.values());
        if (all.isEmpty()) {
            return;
        }
        all.getFirst().start();
        try (ExecutorService starters = Executors.newCachedThreadPool()) {
            List<Future<?>> starting = new ArrayList<>();
            all.forEach(each -> starting.add(starters.submit(each::start)));
            for (Future<?> each : starting) {
                each.get();
            }
        } catch (Exception e) {
            throw new IllegalStateException("cannot start the cluster", e);
        }
    }

    /// After a test.
    ///
    /// @param admin null: the test has changed what runs
    void leave(Admin admin) throws IOException {
        boolean isClean = false;
        try {
            isClean = admin != null && clean(admin);
        } catch (Exception e) {
            System.err.println("not used again: " + e);
        }
        if (isClean) {
            idle = this;
        } else {
            close();
        }
    }

    private boolean clean(Admin admin) throws Exception {
        List<ConfigResource> brokers =
                byId.keySet().stream()
                        .map(id -> new ConfigResource(ConfigResource.Type.BROKER, id.toString()))
                        .toList();
        boolean isChanged =
                !admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get().isEmpty()
                        || !admin.listConfigResources(
                                        java.util.Set.of(ConfigResource.Type.GROUP),
                                        new org.apache.kafka.clients.admin
                                                .ListConfigResourcesOptions())
                                .all()
                                .get()
                                .isEmpty()
                        || admin.describeConfigs(brokers).all().get().values().stream()
                                .flatMap(config -> config.entries().stream())
                                .map(entry -> entry.source())
                                .anyMatch(source ->
                                        source == ConfigSource.DYNAMIC_BROKER_CONFIG
                                                || source
                                                        == ConfigSource
                                                                .DYNAMIC_DEFAULT_BROKER_CONFIG);
        if (isChanged) {
            return false;
        }
        if (wanted.protocol() != SecurityProtocol.PLAINTEXT
                || wanted.all().containsKey("authorizer.class.name")) {
            admin.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
        }
        Collection<GroupListing> groups = admin.listGroups().all().get();
        admin.deleteConsumerGroups(groups.stream().map(GroupListing::groupId).toList()).all().get();
        admin.deleteTopics(admin.listTopics().names().get()).all().get();
        return admin.listTopics().names().get().isEmpty();
    }

    private void close() throws IOException {
        try (ExecutorService stoppers = Executors.newVirtualThreadPerTaskExecutor()) {
            byId.values().forEach(each -> stoppers.execute(each::stop));
        }
        Utils.delete(directory.toFile());
    }
}
