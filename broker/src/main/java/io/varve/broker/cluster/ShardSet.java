// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.archiver.StepResult;
import io.varve.broker.cold.ColdTier;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.config.HostPort;
import io.varve.broker.log.ShardLog;
import io.varve.broker.raft.PeerHandler;
import io.varve.broker.raft.RaftMember;
import io.varve.broker.raft.RaftNode;
import io.varve.broker.raft.RaftPeerName;
import io.varve.broker.raft.UnbornGroups;
import io.varve.broker.shard.HotRetention;
import io.varve.broker.shard.LocalRetention;
import io.varve.broker.shard.LocalShard;
import io.varve.broker.shard.Shard;
import io.varve.broker.shard.ShardArchiveSource;
import io.varve.broker.write.ShardLimits;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.objectstore.Causes;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All shards of this broker and the Raft node that carries them. Open, add listeners, start; later
/// shards are opened and started one by one; close in the end. What it gives out is thread-safe;
/// opening and starting belong to one thread at a time.
public final class ShardSet implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardSet.class);

    /// Longer than the writer's own limit, so that its answer comes first.
    private static final Duration COMMAND_TIMEOUT =
            ShardLimits.DEFAULT.produceTimeout().plusSeconds(10);

    /// A replica is never repaired or started empty: either could forget what was acknowledged.
    static final String REPLACE_DAMAGED =
            "; move the data directory away and start again: with other brokers running this one gets everything from them and the bucket; without them restore first: varve recover run --cluster --bucket URL";

    private final ConcurrentSkipListMap<Integer, Opened> shards = new ConcurrentSkipListMap<>();
    private final ConcurrentSkipListMap<Integer, Shard> data = new ConcurrentSkipListMap<>();
    private final ShardFolders folders;
    private final DirectoryIdentity identity;
    private final RaftNode raft;
    private final Path raftFolder;
    private final HostPort raftListener;
    private volatile boolean closing;

    /// A shard with its log and the checkpoint that it started from.
    public record Opened(
            LocalShard shard,
            ShardLog log,
            Optional<ShardCheckpoint> checkpoint,
            AtomicBoolean started) {
        ShardArchiveSource archiveSource(long term) {
            return new ShardArchiveSource(shard, log, term, COMMAND_TIMEOUT);
        }

        ShardArchiveSource leaderlessSource() {
            return ShardArchiveSource.withoutLeader(shard, log);
        }

        /// What makes room on local disk, one step at a time.
        public Supplier<StepResult> retention(LocalRetention retention, InstantSource clock) {
            return new HotRetention(shard, log, retention, clock)::step;
        }
    }

    private ShardSet(
            ShardFolders folders,
            DirectoryIdentity identity,
            RaftNode raft,
            Path raftFolder,
            HostPort raftListener) {
        this.folders = folders;
        this.identity = identity;
        this.raft = raft;
        this.raftFolder = raftFolder;
        this.raftListener = raftListener;
    }

    /// Opens the shards that the directory holds, and those that its identity names.
    public static ShardSet open(
            BrokerConfig config,
            DataDirectory directory,
            DirectoryIdentity identity,
            ShardFolders folders,
            RaftNode raft)
            throws IOException, BrokerStartException {
        PrivateFolders.create(directory.raft());
        new LeftShards(directory, identity.clusterId()).deleteLeft(identity.generation());
        UnbornGroups.remove(directory.raft(), config.node().seeds().size() <= 1);
        ShardSet set =
                new ShardSet(folders, identity, raft, directory.raft(), config.listeners().raft());
        try {
            SortedSet<ShardId> known = new TreeSet<>(identity.shards());
            known.addAll(directory.shards(identity.generation()));
            for (ShardId id : known) {
                boolean named = identity.shards().contains(id);
                set.open(
                        id,
                        named && identity.founder()
                                ? ShardFolders.Origin.FOUNDED
                                : named ? ShardFolders.Origin.JOINED : ShardFolders.Origin.BORN);
            }
            return set;
        } catch (IOException | CorruptObjectException e) {
            set.close();
            throw new BrokerStartException(
                    "cannot open the shards: log.dirs="
                            + directory.root()
                            + ", error="
                            + e.getMessage()
                            + REPLACE_DAMAGED,
                    e);
        }
    }

    /// Opens a shard that is not here yet; it is started by [#start(ShardId, List)].
    public Opened open(ShardId id, ShardFolders.Origin origin) throws IOException {
        Opened opened = folders.open(id, origin);
        shards.put(id.shard(), opened);
        if (!id.isMetadata()) {
            data.put(id.shard(), opened.shard());
        }
        return opened;
    }

    /// Tells each shard's cold tier which journals it still needs.
    public void tellJournals(ColdTier cold) {
        shards.values().forEach(opened -> tellJournals(cold, opened));
    }

    public static void tellJournals(ColdTier cold, Opened opened) {
        opened.checkpoint()
                .ifPresent(
                        checkpoint -> cold.journals(opened.shard().id()).checkpointed(checkpoint));
    }

    /// Listens for other brokers and begins to elect.
    ///
    /// @param handlers what other brokers may ask this one
    public void start(Map<String, PeerHandler> handlers) throws BrokerStartException {
        try {
            shards.values().forEach(opened -> opened.shard().register(raft));
            folders.directory().raiseFormat();
            raft.start(handlers);
            for (Opened opened : shards.values()) {
                startKnown(opened);
            }
        } catch (IOException e) {
            if (Causes.root(e) instanceof BindException taken) {
                throw ListenerAddresses.refused("raft.listener", raftListener, taken);
            }
            throw new BrokerStartException(
                    "cannot start Raft: folder=" + raftFolder + ", error=" + Causes.root(e), e);
        } catch (CompletionException | IllegalStateException e) {
            throw new BrokerStartException(
                    "Raft's log cannot be read: folder="
                            + raftFolder
                            + ", error="
                            + Causes.root(e).getMessage()
                            + REPLACE_DAMAGED,
                    e);
        }
    }

    /// A group that Raft holds goes on; the founder's own begin with it alone; the metadata shard
    /// of one who joins waits to be taken in. Any other was opened and never begun: the metadata
    /// tells how it begins.
    private void startKnown(Opened opened) throws IOException, BrokerStartException {
        ShardId id = opened.shard().id();
        if (opened.shard().isHeldBy(raft)) {
            start(opened, List.of());
            return;
        }
        if (opened.log().firstIndex().isPresent()) {
            throw new BrokerStartException(
                    "Raft's files of a shard are missing, but its log files are there: shard="
                            + id
                            + ", missing from="
                            + raftFolder
                            + REPLACE_DAMAGED);
        }
        if (identity.shards().contains(id)) {
            start(opened, identity.founder() ? List.of(raft.self()) : List.of());
        }
    }

    /// Starts a shard that was opened.
    ///
    /// @param members of its group when that is new, see [RaftNode#open]
    public void start(ShardId id, List<RaftMember> members) throws IOException {
        Opened opened = shards.get(id.shard());
        if (opened != null && !opened.started().get()) {
            if (!opened.shard().isRegistered(raft)) {
                opened.shard().register(raft);
            }
            start(opened, members);
        }
    }

    private void start(Opened opened, List<RaftMember> members) throws IOException {
        if (opened.started().compareAndSet(false, true)) {
            opened.shard().start(raft, members);
            LOG.info(
                    "shard started: shard={}, replicas={}",
                    opened.shard().id(),
                    members.isEmpty() ? "as known" : members);
        }
    }

    /// Starts a shard's group again that Raft ended by itself: this replica stood for election
    /// before it knew the members, or it was taken out and is wanted again.
    void startAgain(Opened opened) throws IOException {
        opened.shard().startAgain(raft);
    }

    /// Ends a shard here whose group goes on without this broker, and deletes its files. Nothing
    /// else may run beside it any more.
    public void leave(ShardId id) throws IOException {
        if (shards.containsKey(id.shard())) {
            forget(id);
            close(id);
            new LeftShards(folders.directory(), identity.clusterId()).delete(id);
        }
    }

    /// Ends a shard here and keeps its files, so that it can be opened again. Nothing else may run
    /// beside it any more.
    public void close(ShardId id) throws IOException {
        Opened opened = shards.remove(id.shard());
        data.remove(id.shard());
        if (opened != null) {
            opened.shard().leave(raft);
        }
    }

    /// The founder would begin the shard anew at its next start, alone.
    private void forget(ShardId id) throws IOException {
        try {
            DirectoryIdentity now = folders.directory().identity().orElse(identity);
            if (now.shards().contains(id)) {
                folders.directory().format(now.without(id));
            }
        } catch (BrokerStartException e) {
            throw new IOException("identity of the data directory cannot be changed", e);
        }
    }

    /// Whether this broker leads a shard whose group has no such peer any more.
    boolean goesOnWithout(int number, RaftPeerName peer) {
        Opened opened = shards.get(number);
        return opened != null
                && opened.shard().leadsForSure()
                && opened.shard()
                        .raft()
                        .map(group -> ShardLeaving.without(group, peer))
                        .orElse(false);
    }

    /// By shard number, shard 0 first; a live view.
    public SortedMap<Integer, Opened> shards() {
        return Collections.unmodifiableSortedMap(shards);
    }

    /// The shards that carry topics, by number; a live view.
    public SortedMap<Integer, Shard> dataShards() {
        return Collections.unmodifiableSortedMap(data);
    }

    /// Whether a shard's Raft group is up here.
    public boolean runs(int number) {
        Opened opened = shards.get(number);
        return opened != null && opened.shard().raft().isPresent();
    }

    public RaftMember self() {
        return raft.self();
    }

    public Optional<Shard> shard(int number) {
        return Optional.ofNullable(shards.get(number)).map(Opened::shard);
    }

    public Opened metadata() {
        Opened metadata = shards.get(ShardId.METADATA_SHARD);
        if (metadata == null) {
            throw new IllegalStateException("no metadata shard");
        }
        return metadata;
    }

    /// Whether the broker stops: its groups end.
    boolean closing() {
        return closing;
    }

    /// Stops Raft first (it may still write), then the shards. Idempotent.
    @Override
    public void close() {
        closing = true;
        List<AutoCloseable> parts = new ArrayList<>(List.of(raft));
        shards.values().forEach(opened -> parts.add(opened.shard()));
        for (AutoCloseable part : parts) {
            try {
                part.close();
            } catch (Exception e) {
                LOG.warn("closing failed: part={}", part, e);
            }
        }
    }
}
