// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.ShardId;
import io.varve.manifest.metadata.MountPlace;
import io.varve.manifest.metadata.MountRow;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// `archive.before.ack`, mounts and direct segments in a rolling upgrade.
class CapabilitiesTest extends ControllerWorld {
    private static final String KEY = "archive.before.ack";
    private static final NewTopic WAITING =
            new NewTopic("waiting", 1, (short) 1, Map.of(), Map.of(KEY, "true"));

    private static BrokerIdentity older(BrokerIdentity broker) {
        return new BrokerIdentity(
                broker.nodeId(),
                broker.incarnation(),
                broker.peerBits(),
                broker.raft(),
                broker.rack(),
                broker.advertised(),
                Set.of());
    }

    @Test
    void theKeyIsRefusedUntilEveryRegistrationSaysThatItsBrokerKnowsIt() {
        Controller controller = started(1);
        BrokerIdentity second = broker(2, 2);
        Registration first = join(controller.registerBroker(older(second)));
        assertThat(create(controller, topic("t", 1)).ok()).isTrue();
        ConfigChange.Op set = new ConfigChange.Op(KEY, OpType.SET, "TRUE");

        assertThat(create(controller, WAITING).error().message())
                .contains("older version", "brokers=[2]");
        assertThat(alter(controller, "t", set)).isEqualTo(Errors.INVALID_CONFIG);

        unfence(controller, 2);
        assertThat(join(controller.registerBroker(second)).brokerEpoch())
                .isEqualTo(first.brokerEpoch());
        assertThat(metadata.image().cluster().broker(2).fenced()).isFalse();
        assertThat(alter(controller, "t", set)).isEqualTo(Errors.NONE);
    }

    @Test
    void directSegmentsWaitForTheLastBrokerAlsoWhileItIsFenced() {
        Controller controller = started(1);
        BrokerIdentity second = broker(2, 2);
        join(controller.registerBroker(older(second)));
        assertThat(Capabilities.PACKS_2.isInAll(metadata.image())).isFalse();

        join(controller.registerBroker(second));

        assertThat(Capabilities.PACKS_2.isInAll(metadata.image())).isTrue();
    }

    @Test
    void anOlderBrokerCannotJoinWhileATopicHasTheKey() {
        Controller controller = started(1);
        assertThat(create(controller, WAITING).ok()).isTrue();

        assertThat(join(controller.registerBroker(older(broker(2, 2)))).error().error())
                .isEqualTo(Errors.UNSUPPORTED_VERSION);
        assertThat(metadata.image().cluster().broker(2)).isNull();
    }

    @Test
    void mountsAndOlderBrokersExcludeEachOther() {
        Controller controller = started(1);
        BrokerIdentity second = broker(2, 2);
        var mount =
                new MountChanges.Mount(
                        new MountRow(
                                new MountRow.Bucket("mem:writer", "writer", "", ""),
                                "t",
                                List.of(new Uuid(1, 1)),
                                ""),
                        List.of(new MountPlace(64, new ShardId(1, 1, 0), false)),
                        Map.of(),
                        List.of());
        join(controller.registerBroker(older(second)));
        assertThat(join(controller.mounts().create("t", mount)).message())
                .contains("know no mounts", "brokers=[2]");

        join(controller.registerBroker(second));
        assertThat(join(controller.mounts().create("t", mount)).isSuccess()).isTrue();
        assertThat(join(controller.registerBroker(older(broker(3, 3)))).error().message())
                .contains("knows no mounts");
    }
}
