// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import io.varve.broker.log.DurableFile;
import io.varve.broker.memory.MemoryBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This broker's Raft server: one port, many groups.
///
/// Order of use: [#register] every shard that the data directory holds, [#start], then [#open] for
/// each shard, which opens the group or creates it. Thread-safe.
public final class RaftNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);

    /// Much longer than it takes.
    private static final Duration END_LIMIT = Duration.ofSeconds(10);

    private final RaftSettings settings;
    private final FatalHandler fatal;
    private final Lines lines;
    private final ReceivedBytes received = new ReceivedBytes();
    private final Map<UUID, ReceivedBytes.Share> shares = new ConcurrentHashMap<>();
    private volatile UnaryOperator<RaftInbox> way = UnaryOperator.identity();
    private final @Nullable PeerTls tls;
    private final Map<RaftGroupId, DivisionStateMachine> machines = new ConcurrentHashMap<>();
    private volatile @Nullable RaftServer server;
    private volatile @Nullable RatisChannels channels;
    private final ClientId clientId = ClientId.randomId();

    private final AtomicLong callIds = new AtomicLong();
    private final AtomicBoolean closed = new AtomicBoolean();

    /// Entries that leaders here have sent to followers: over lines, and over gRPC.
    public record SentEntries(long overLines, long overGrpc) {}

    private RaftNode(RaftSettings settings, FatalHandler fatal, @Nullable PeerTls tls) {
        this.tls = tls;
        this.settings = settings;
        this.fatal = fatal;
        this.lines = new Lines(settings, this::openGroup, PeerTls.outgoing(tls));
    }

    /// A server that is not started yet: it has read nothing and listens nowhere.
    ///
    /// @param tls null for plaintext
    public static RaftNode create(
            RaftSettings settings, FatalHandler fatal, @Nullable PeerTls tls) {
        return new RaftNode(settings, fatal, tls);
    }

    /// Bounds the frames that have arrived from leaders by a budget.
    public RaftNode within(MemoryBudget budget) {
        received.within(budget);
        return this;
    }

    /// Leads all requests of other brokers through an inbox that stands in front of the group's
    /// own. Tests delay and lose messages there.
    RaftNode through(UnaryOperator<RaftInbox> front) {
        way = front;
        return this;
    }

    public SentEntries sentEntries() {
        return lines.sent();
    }

    private Optional<OpenGroup> openGroup(UUID group) {
        DivisionStateMachine machine = machines.get(RaftGroupId.valueOf(group));
        ReceivedBytes.Share memory = shares.get(group);
        return machine == null || memory == null
                ? Optional.empty()
                : machine.inbox()
                        .map(inbox ->
                                new OpenGroup(way.apply(inbox), memory, machine.lineThread()));
    }

    private StateMachine machineOf(RaftGroupId group) {
        DivisionStateMachine machine = machines.get(group);
        if (machine == null) {
            throw new IllegalStateException(
                    "raft group on disk that no shard owns: group="
                            + group
                            + ", directory="
                            + settings.directory());
        }
        return machine;
    }

    /// Says who carries a group, before the group is opened.
    public void register(UUID group, ReplicatedLog log) {
        if (machines.putIfAbsent(RaftGroupId.valueOf(group), new DivisionStateMachine(log, fatal))
                != null) {
            throw new IllegalStateException("raft group registered twice: group=" + group);
        }
        shares.put(group, received.new Share());
    }

    /// Listens, and opens every group that the directory holds.
    ///
    /// @throws IOException the port is taken, or a group's files are damaged
    public void start() throws IOException {
        start(Map.of());
    }

    /// @param handlers what other brokers may ask this one over the same listener, by name
    public void start(Map<String, PeerHandler> handlers) throws IOException {
        EmptiedFiles.mend(settings);
        // Built here and not before: building already opens the groups that the directory holds.
        RaftServer built =
                RaftServer.newBuilder()
                        .setServerId(RaftPeerId.valueOf(settings.self().toString()))
                        .setProperties(RatisProperties.of(settings))
                        .setParameters(parameters(handlers))
                        .setOption(RaftStorage.StartupOption.RECOVER)
                        .setStateMachineRegistry(this::machineOf)
                        .build();
        server = built;
        built.start();
        channels = new RatisChannels(built);
    }

    private Parameters parameters(Map<String, PeerHandler> handlers) {
        Parameters parameters = new Parameters();
        RaftTransport.setLines(parameters, lines);
        PeerTls outgoing = PeerTls.outgoing(tls);
        if (outgoing != null) {
            GrpcConfigKeys.Server.setTlsConf(parameters, outgoing.config());
        }

        // One listener for everything: there are no others for admins and clients.
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                (builder, _) ->
                        builder.addService(PeerCalls.service(handlers))
                                // It has the name of Ratis's service, and so replaces that.
                                .addService(
                                        new RaftService(
                                                this::openGroup,
                                                settings.electionTimeoutMin().dividedBy(4)))

                                // Frees what a vanished peer holds here. Only servers object to
                                // frequent pings, so older brokers answer these.
                                .keepAliveTime(
                                        Silence.LOOKS_MAX * Silence.LOOK_MS, TimeUnit.MILLISECONDS)
                                .keepAliveTimeout(
                                        Silence.LOOKS_BEHIND_DATA_MAX * Silence.LOOK_MS,
                                        TimeUnit.MILLISECONDS)
                                .protocolNegotiator(new SharedListener(lines, tls)));
        return parameters;
    }

    private RaftServer started() {
        RaftServer started = server;
        if (started == null) {
            throw new IllegalStateException("raft node is not started: peer=" + settings.self());
        }
        return started;
    }

    /// Where others reach this server, with the port that it really has.
    public RaftMember self() {
        int bound = started().getServerRpc().getInetSocketAddress().getPort();
        return new RaftMember(
                settings.self(),
                settings.advertisedHost(),
                settings.advertisedPort() == 0 ? bound : settings.advertisedPort());
    }

    /// Whether somebody carries a group here.
    public boolean registered(UUID group) {
        return machines.containsKey(RaftGroupId.valueOf(group));
    }

    /// Whether the directory holds a registered group, once the node is started.
    public boolean holds(UUID group) {
        return holds(started(), RaftGroupId.valueOf(group));
    }

    /// Opens a registered group, or creates it with these members when the directory does not hold
    /// it.
    ///
    /// @param members who makes up a new group, the same list on each of them, first the one that
    ///   is to lead it; empty to join a group that exists: its leader then takes this peer in
    public void open(RaftGroupHandle handle, UUID group, List<RaftMember> members)
            throws IOException {
        RaftGroupId id = RaftGroupId.valueOf(group);
        DivisionStateMachine machine = (DivisionStateMachine) machineOf(id);
        RaftServer running = started();
        boolean isNew = !holds(running, id);
        boolean isFirst = !members.isEmpty() && members.getFirst().name().equals(settings.self());
        if (isNew) {
            if (isFirst && members.size() == 1) {
                UnbornGroups.beginsAlone(folderOf(settings.directory(), group));
            }
            List<RaftPeer> peers = members.stream().map(Peers::of).toList();
            RaftClientReply reply =
                    running.groupManagement(
                            GroupManagementRequest.newAdd(
                                    clientId,
                                    running.getId(),
                                    callIds.incrementAndGet(),
                                    RaftGroup.valueOf(id, peers),
                                    false)); // with what a folder holds, if there is one
            if (!reply.isSuccess()) {
                throw new IOException(
                        "raft group was not created: group=" + group, reply.getException());
            }
        }
        RaftServer.Division division = running.getDivision(id);
        FirstElection.begin(division, isNew && isFirst);
        handle.open(new RaftGroupHandle.Opened(running, division, machine, clientId, callIds));
    }

    /// Ends a group here. Its folder stays: see [#folderOf]. Registered and opened again, it goes
    /// on with that.
    public void leave(UUID group) throws IOException {
        RaftGroupId id = RaftGroupId.valueOf(group);
        DivisionStateMachine machine = machines.get(id);
        if (machine == null) {
            return;
        }
        machine.closing();
        RaftServer running = started();
        if (holds(running, id)) {
            GroupManagementRequest removal =
                    GroupManagementRequest.newRemove(
                            clientId, running.getId(), callIds.incrementAndGet(), id, false, false);
            end(
                    "group " + group,
                    () -> {
                        RaftClientReply reply = running.groupManagement(removal);
                        if (!reply.isSuccess()) {
                            throw new IOException("refused", reply.getException());
                        }
                    });
        }
        machines.remove(id);
        shares.remove(group);
        lines.close(group);
    }

    /// Where Ratis keeps a group.
    ///
    /// @param directory of the node
    public static Path folderOf(Path directory, UUID group) {
        return directory.resolve(group.toString());
    }

    /// Makes a group that is closed forget which entries were committed. It applies them again from
    /// its floor, as far as a leader confirms them. Durable when it returns.
    ///
    /// @param directory of the node
    public static void forgetCommitted(Path directory, UUID group) throws IOException {
        Path folder = folderOf(directory, group);
        Path current = folder.resolve("current");
        Files.deleteIfExists(current.resolve(UnbornGroups.MEMBERS_FILE));
        DurableFile.syncFolder(current);
        AppliedMark.reset(folder.resolve("sm").resolve(AppliedMark.NAME));
    }

    private static boolean holds(RaftServer server, RaftGroupId id) {
        for (RaftGroupId held : server.getGroupIds()) {
            if (held.equals(id)) {
                return true;
            }
        }
        return false;
    }

    /// Stops every group after what is committed here is applied. Idempotent.
    @Override
    public void close() throws IOException {
        if (closed.compareAndSet(false, true)) {
            machines.values().forEach(DivisionStateMachine::closing);
            RatisChannels watched = channels;
            if (watched != null) {
                watched.close();
            }
            RaftServer running = server;
            if (running != null) {
                end("all groups", running::close);
            }
            lines.closeAll();
        }
    }

    private interface Ending {
        void run() throws IOException;
    }

    /// Ratis waits without a limit for a group's threads. One that hangs is left behind.
    private void end(String what, Ending ending) throws IOException {
        CompletableFuture<Void> ended =
                CompletableFuture.runAsync(
                        () -> {
                            try {
                                ending.run();
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        },
                        work -> Thread.ofPlatform().daemon().name("raft-end").start(work));
        try {
            ended.get(END_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            LOG.warn("Raft does not end, left behind: peer={}, what={}", settings.self(), what);
        } catch (ExecutionException e) {
            throw new IOException("Raft did not end well: what=" + what, e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
