// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.write;

import io.varve.broker.log.ShardCommand;
import io.varve.broker.raft.FatalHandler;
import io.varve.broker.raft.LogPosition;
import io.varve.broker.raft.RaftGroup;
import io.varve.broker.raft.RaftPeerName;
import io.varve.broker.raft.RaftRole;
import io.varve.broker.state.Leadership;
import io.varve.broker.state.PartitionReplica;
import io.varve.broker.state.ShardListener;
import io.varve.broker.state.ShardState;
import io.varve.manifest.PartitionId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Puts appends and commands into frames and hands them to Raft: one thread per shard, and the only
/// owner of what the leader assumes beyond applied state.
///
/// ```
/// FOLLOWING --elected and ready--> LEADING --not ready any more, submission refused, slice dropped, frame lost--> FOLLOWING
/// ```
///
/// There is no linger: a frame takes what is there when the last one was handed over. The outcome
/// of each submission is known before the next, so a frame that is not in the log leaves no frame
/// behind it.
public final class ShardWriter implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardWriter.class);

    /// LogAppendTime does not go back, unless an earlier clock was further ahead than this.
    private static final long CLOCK_SKEW_MAX_MS = 2_000;

    /// How often time limits and the role are looked at when nothing else happens.
    static final long TICK_MS = 100;

    /// The same for a leader that nobody waits for.
    static final long IDLE_TICK_MS = 1_000;

    /// How long Raft may take to step down before it is asked again: it may refuse, or drop the
    /// request, while leadership is on its way to another broker.
    static final Duration STEP_DOWN_PATIENCE = Duration.ofSeconds(5);

    /// Events handled before frames are made again: bounds the time between two looks at the
    /// limits.
    private static final int EVENTS_PER_ROUND = 4_096;

    private final String name;
    private final RaftGroup raft;
    private final Function<PartitionId, Optional<PartitionReplica>> applied;
    private final LongSupplier appliedTimeMs;
    private final ShardLimits limits;
    private final InstantSource clock;
    private final LongSupplier nanos;
    private final LongConsumer commitTimes;
    private final FatalHandler fatal;

    /// Bounded by the counters below. An event that can change nothing yet does not wake the
    /// writer.
    private final Queue<Event> inbox = new ConcurrentLinkedQueue<>();

    private volatile @Nullable Thread thread;

    private final AtomicInteger queuedRequests = new AtomicInteger();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final CopyOnWriteArrayList<ShardListener> listeners = new CopyOnWriteArrayList<>();

    /// Frames that Raft holds, by index, until the writer thread knows how they ended. Changed by
    /// that thread, and read by those that flush and apply.
    private final ConcurrentSkipListMap<Long, Frame> inFlight = new ConcurrentSkipListMap<>();

    private volatile Leadership leadership = Leadership.Elsewhere.UNKNOWN;
    private volatile boolean stopping;
    private volatile boolean ended;

    // Owned by the writer thread.
    private final Deque<Pending> waiting = new ArrayDeque<>();
    private int hurriedWaiting;
    private long bytesWaiting;
    private @Nullable Leading leading;
    private long bytesInFlight;
    private long lastFrameTimeMs;
    private long abandonedTerm = -1;
    private long askedToStepDownNs;

    private sealed interface Event {
        record Arrived(List<Pending> requests) implements Event {}

        record Done(Frame frame, long index, Frame.End end, long atNs) implements Event {}

        record RoleHint() implements Event {}

        record Listen(ShardListener listener) implements Event {}

        record HandOver(RaftPeerName next, Duration limit, CompletableFuture<Void> done)
                implements Event {}

        record HandedOver(Leading leadership) implements Event {}

        record Hold(Set<PartitionId> partitions, CompletableFuture<Boolean> done)
                implements Event {}

        record LetGo(List<Pending.Command> closings) implements Event {}

        record Pause(long tick, Duration limit, CompletableFuture<Boolean> done) implements Event {}

        record Resume(long tick, Pending.@Nullable Command barrier) implements Event {}
    }

    private static final Event.RoleHint ROLE_HINT = new Event.RoleHint();

    public ShardWriter(
            String name,
            RaftGroup raft,
            Function<PartitionId, Optional<PartitionReplica>> applied,
            LongSupplier appliedTimeMs,
            ShardLimits limits,
            InstantSource clock,
            LongSupplier nanos,
            LongConsumer commitTimes,
            FatalHandler fatal) {
        this.name = name;
        this.raft = raft;
        this.applied = applied;
        this.appliedTimeMs = appliedTimeMs;
        this.limits = limits;
        this.clock = clock;
        this.nanos = nanos;
        this.commitTimes = commitTimes;
        this.fatal = fatal;
    }

    /// What a shard's writer has before it now.
    ///
    /// @param queuedRequests, queuedBytes wait for a frame
    /// @param framesInFlight handed to Raft and not applied
    public record Load(int queuedRequests, long queuedBytes, int framesInFlight) {}

    /// Any thread.
    public Load load() {
        return new Load(queuedRequests.get(), queuedBytes.get(), inFlight.size());
    }

    public Leadership leadership() {
        return leadership;
    }

    /// Queues requests, or refuses some of them at once. What is queued here together is not torn
    /// apart by a frame that begins in between. Any thread.
    public void offer(List<? extends Pending> requests) {
        List<Pending> taken = new ArrayList<>(requests.size());
        for (Pending pending : requests) {
            if (reserve(pending)) {
                taken.add(pending);
            }
        }
        if (!taken.isEmpty()) {
            inbox.add(new Event.Arrived(taken));
            if (!waitsForFrame(taken)) {
                LockSupport.unpark(thread);
            }
            if (ended) {
                refuseInbox(); // the writer has looked into its inbox for the last time
            }
        }
    }

    /// Whether these requests must wait for a frame in flight, whose end wakes the writer.
    private boolean waitsForFrame(List<Pending> requests) {
        Map.Entry<Long, Frame> oldest = inFlight.firstEntry();
        if (oldest == null
                || oldest.getValue().end().isDone()
                || inFlight.size() < limits.pipelinedFramesMax()
                || queuedBytes.get() >= limits.frameBytesTarget()) {
            return false;
        }
        for (Pending pending : requests) {
            if (isHurried(pending)) {
                return false;
            }
        }
        return true;
    }

    private boolean reserve(Pending pending) {
        if (!(leadership instanceof Leadership.Ready) || stopping) {
            pending.refuse(
                    Errors.NOT_LEADER_OR_FOLLOWER,
                    "this broker does not lead the shard: shard=" + name);
            return false;
        }
        int bytes = pending.sizeInBytes();
        boolean tooMany = queuedRequests.incrementAndGet() > limits.queueRequestsMax();
        boolean tooLarge = queuedBytes.addAndGet(bytes) > limits.queueBytesMax();
        if (tooMany || tooLarge) {
            // Retriable for every client; the queue empties as frames commit.
            release(pending);
            pending.refuse(
                    Errors.REQUEST_TIMED_OUT, "queue of the shard writer is full: shard=" + name);
            return false;
        }
        return true;
    }

    /// Hands leadership to a member that has the whole log. What arrives meanwhile waits: it is
    /// refused when the other leads, and goes on when that did not work. Any thread.
    ///
    /// @return fails with the reason when the other did not take over in time
    public CompletableFuture<Void> handOver(RaftPeerName next, Duration limit) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        post(new Event.HandOver(next, limit, done));
        return done;
    }

    /// Refuses appends to these partitions, which are about to leave the shard, and takes those to
    /// all others again. Ends with this leadership. Any thread.
    ///
    /// @return fails when this broker does not lead
    public CompletableFuture<Boolean> hold(Set<PartitionId> partitions) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        post(new Event.Hold(partitions, done));
        return done;
    }

    /// Closes partitions that are held, all in one frame. Refused when they are not held any more:
    /// something may have been appended. Any thread.
    public void letGo(List<Pending.Command> closings) {
        post(new Event.LetGo(closings));
    }

    /// Makes no frame until [#resume], at most for `limit`. Requests wait meanwhile, and frames in
    /// flight go on. Any thread.
    ///
    /// @param tick not 0
    /// @return fails when this broker does not lead
    public CompletableFuture<Boolean> pause(long tick, Duration limit) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        post(new Event.Pause(tick, limit, done));
        return done;
    }

    /// Ends a pause. Any thread.
    ///
    /// @param barrier goes into the next frame; refused when a frame was made since the pause
    ///   began. Null when the tick was given up
    public void resume(long tick, Pending.@Nullable Command barrier) {
        post(new Event.Resume(tick, barrier));
    }

    private void wakeWith(Event event) {
        inbox.add(event);
        LockSupport.unpark(thread);
    }

    private void post(Event event) {
        wakeWith(event);
        if (ended) {
            refuseInbox();
        }
    }

    public void roleMayHaveChanged() {
        wakeWith(ROLE_HINT);
    }

    public void addListener(ShardListener listener) {
        wakeWith(new Event.Listen(listener));
    }

    public void removeListener(ShardListener listener) {
        listeners.remove(listener);
    }

    public List<ShardListener> listeners() {
        return listeners;
    }

    /// This frame and all of its term before it are on this broker's disk. Says nothing about
    /// another term: an index may be written anew. Any thread.
    public void flushed(LogPosition last) {
        for (Frame frame : inFlight.headMap(last.index(), true).values()) {
            if (frame.table().writerTerm() == last.term()) {
                frame.durable().complete(null);
            }
        }
    }

    /// Stops after the event that is being handled; what waits is refused.
    public void stop() {
        stopping = true;
        wakeWith(ROLE_HINT);
    }

    @Override
    public void run() {
        thread = Thread.currentThread();
        try {
            while (!stopping && !Thread.currentThread().isInterrupted()) {
                if (inbox.isEmpty()) {
                    LockSupport.parkNanos(this, TimeUnit.MILLISECONDS.toNanos(tickMs()));
                }
                round(inbox.poll());
            }
        } catch (RuntimeException | Error e) {
            // A shard that is led without a writer would refuse everything for ever, and nobody
            // would know.
            fatal.fatal("shard writer failed: shard=" + name, e);
            listeners.clear(); // one of them may be what failed; those who wait must be answered
        } finally {
            stopping = true;
            follow("shard is closed: shard=" + name, Leadership.Elsewhere.UNKNOWN);
            ended = true;
            refuseInbox();
        }
    }

    /// Without requests there is no time limit to watch, and Raft tells a leader that it is none
    /// any more. Writer thread.
    long tickMs() {
        return leading != null && waiting.isEmpty() && inFlight.isEmpty() ? IDLE_TICK_MS : TICK_MS;
    }

    /// One round of [#run] that waits for nothing, for who has no threads.
    public void step() {
        round(inbox.poll());
    }

    private void round(@Nullable Event first) {
        int handled = 0;
        for (Event event = first; event != null; event = inbox.poll()) {
            handle(event);
            if (++handled >= EVENTS_PER_ROUND) {
                break;
            }
        }

        if (first == null || leading == null) {
            lookAtRole();
        }
        expire();
        while (mayFrame()) {
            submitFrame();
        }
    }

    private void refuseInbox() {
        for (Event event = inbox.poll(); event != null; event = inbox.poll()) {
            switch (event) {
                case Event.Arrived(List<Pending> requests) ->
                        requests.forEach(pending -> {
                            release(pending);
                            pending.refuse(
                                    Errors.NOT_LEADER_OR_FOLLOWER,
                                    "shard is closed: shard=" + name);
                        });
                case Event.HandOver asked -> asked.done().completeExceptionally(notLed());
                case Event.Hold hold -> hold.done().completeExceptionally(notLed());
                case Event.LetGo(List<Pending.Command> closings) -> refuseNotHeld(closings);
                case Event.Pause pause -> pause.done().completeExceptionally(notLed());
                case Event.Resume resume -> endPause(resume);
                default -> {}
            }
        }
    }

    private void handle(Event event) {
        switch (event) {
            case Event.Arrived(List<Pending> requests) -> requests.forEach(this::arrived);
            case Event.Done done -> done(done);
            case Event.RoleHint hint -> lookAtRole();
            case Event.Listen(ShardListener listener) -> {
                listeners.add(listener);
                listener.onLeadership(leadership);
            }
            case Event.HandOver asked -> handOver(asked);
            case Event.HandedOver(Leading leadership) -> {
                leadership.goingAway(false);
                lookAtRole();
            }
            case Event.Hold hold -> hold(hold);
            case Event.LetGo(List<Pending.Command> closings) -> closeHeld(closings);
            case Event.Pause pause -> beginPause(pause);
            case Event.Resume resume -> endPause(resume);
        }
    }

    private void hold(Event.Hold hold) {
        Leading current = leading;
        if (current == null) {
            hold.done().completeExceptionally(notLed());
        } else {
            current.hold(hold.partitions());
            hold.done().complete(true);
        }
    }

    private void beginPause(Event.Pause pause) {
        Leading current = leading;
        if (current == null) {
            pause.done().completeExceptionally(notLed());
        } else {
            current.pause(pause.tick(), nanos.getAsLong() + pause.limit().toNanos());
            pause.done().complete(true);
        }
    }

    private void endPause(Event.Resume resume) {
        Leading current = leading;
        boolean unbroken = current != null && current.resume(resume.tick());
        Pending.Command barrier = resume.barrier();
        if (barrier != null && unbroken) {
            addFirst(barrier);
        } else if (barrier != null) {
            barrier.refuse(Errors.REQUEST_TIMED_OUT, "the pause was over: shard=" + name);
        }
    }

    private void addFirst(Pending.Command command) {
        queuedRequests.incrementAndGet();
        queuedBytes.addAndGet(command.sizeInBytes());
        waiting.addFirst(command);
        bytesWaiting += command.sizeInBytes();
        hurriedWaiting++;
    }

    /// In front of everything that waits, so that one frame takes them all.
    private void closeHeld(List<Pending.Command> closings) {
        Leading current = leading;
        boolean held =
                current != null
                        && closings.stream()
                                .allMatch(closing ->
                                        closing.command()
                                                        instanceof
                                                        ShardCommand.ClosePartition(var id, var _)
                                                && current.holds(id));
        if (!held) {
            refuseNotHeld(closings);
            return;
        }
        closings.reversed().forEach(this::addFirst);
    }

    private void refuseNotHeld(List<Pending.Command> closings) {
        closings.forEach(closing ->
                closing.refuse(
                        Errors.NOT_LEADER_OR_FOLLOWER,
                        "partition is not held here any more: shard=" + name));
    }

    private void arrived(Pending pending) {
        if (leading == null) {
            release(pending);
            pending.refuse(
                    Errors.NOT_LEADER_OR_FOLLOWER,
                    "this broker does not lead the shard: shard=" + name);
        } else {
            waiting.add(pending);
            bytesWaiting += pending.sizeInBytes();
            hurriedWaiting += isHurried(pending) ? 1 : 0;
        }
    }

    /// On this thread, so that no frame is half way to Raft when it stops taking them.
    private void handOver(Event.HandOver asked) {
        Leading current = leading;
        if (current == null || current.goesAway()) {
            asked.done().completeExceptionally(notLed());
            return;
        }
        current.goingAway(true);
        CompletableFuture<Void> transfer = raft.transferTo(asked.next(), asked.limit());
        var ignored =
                transfer.whenComplete((_, error) -> {
                    wakeWith(new Event.HandedOver(current));
                    if (error == null) {
                        asked.done().complete(transfer.resultNow());
                    } else {
                        asked.done().completeExceptionally(error);
                    }
                });
    }

    private IllegalStateException notLed() {
        return new IllegalStateException(
                "this broker does not lead the shard, or is handing it over: shard=" + name);
    }

    /// A coordinator's thread waits for the offsets of what it appends, and a command is seldom:
    /// they do not wait for company.
    private static boolean isHurried(Pending pending) {
        return !(pending instanceof Pending.Append append
                && (append.request().origin() == Origin.CLIENT
                        || append.request().origin() == Origin.LINK));
    }

    /// It left the queue.
    private void tookOut(Pending pending) {
        bytesWaiting -= pending.sizeInBytes();
        hurriedWaiting -= isHurried(pending) ? 1 : 0;
        release(pending);
    }

    private void release(Pending pending) {
        queuedRequests.decrementAndGet();
        queuedBytes.addAndGet(-pending.sizeInBytes());
    }

    private void done(Event.Done done) {
        if (done.frame().leadership() != leading || leading == null) {
            return; // of a leadership that is over: its waiters were answered when it ended
        }
        inFlight.remove(done.index());
        bytesInFlight -= done.frame().sizeInBytes();
        leading.done(done.frame());
        switch (done.end()) {
            case Frame.End.Applied(ShardState.Result result) -> {
                commitTimes.accept(done.atNs() - done.frame().submittedNs());
                if (result.droppedAny()) {
                    abandon(
                            "slice dropped at apply: index="
                                    + done.index()
                                    + ", partitions="
                                    + result.dropped());
                }
            }
            case Frame.End.Lost(String why) ->
                    abandon("frame lost: index=" + done.index() + ", why=" + why);
        }
    }

    private void lookAtRole() {
        if (stopping) {
            return;
        }
        RaftRole role = raft.role();
        if (leading != null && (!role.ready() || role.term() != leading.term())) {
            follow("leadership lost: shard=" + name + ", term=" + leading.term(), seen(role));
        }
        if (leading == null) {
            if (role.ready() && role.term() > abandonedTerm) {
                lead(role.term());
            } else {
                show(seen(role));
                stepDownAgain(role);
            }
        }
    }

    private Leadership seen(RaftRole role) {
        return role.leader() && role.term() > abandonedTerm
                ? new Leadership.NotReady(role.term())
                : new Leadership.Elsewhere(
                        role.leader() ? java.util.OptionalInt.empty() : nodeOf(role));
    }

    private static java.util.OptionalInt nodeOf(RaftRole role) {
        return role.leaderPeer().map(RaftPeerName::nodeIdOf).orElse(java.util.OptionalInt.empty());
    }

    private void lead(long term) {
        leading = new Leading(term, applied);
        bytesInFlight = 0;
        // Everything of earlier terms is applied: with this, the time of frames never goes back
        // from leader to leader.
        lastFrameTimeMs = Math.max(lastFrameTimeMs, appliedTimeMs.getAsLong());
        show(new Leadership.Ready(term));
    }

    /// This leadership cannot go on: something that it assumed did not come true.
    private void abandon(String why) {
        Leading abandoned = leading;
        if (abandoned != null) {
            LOG.warn("stepping down: {}, shard={}, term={}", why, name, abandoned.term());
            abandonedTerm = abandoned.term();
            follow(why, Leadership.Elsewhere.UNKNOWN);
            stepDown();
        }
    }

    private void stepDown() {
        askedToStepDownNs = nanos.getAsLong();
        raft.stepDown();
    }

    /// Nobody else can lead while Raft keeps a leadership that was given up here.
    private void stepDownAgain(RaftRole role) {
        if (role.leader()
                && role.term() <= abandonedTerm
                && nanos.getAsLong() - askedToStepDownNs >= STEP_DOWN_PATIENCE.toNanos()) {
            LOG.warn(
                    "still leads, asking again to step down: shard={}, term={}", name, role.term());
            stepDown();
        }
    }

    /// Ends the leadership: nothing that it assumed survives, everybody who waits is answered. What
    /// was submitted may still commit.
    private void follow(String why, Leadership next) {
        Leading ended = leading;
        leading = null;
        if (ended != null) {
            // Before anybody hears of it: who was refused must not see what was only assumed.
            ended.end();
        }
        show(next);
        for (Pending pending = waiting.poll(); pending != null; pending = waiting.poll()) {
            tookOut(pending);
            pending.refuse(Errors.NOT_LEADER_OR_FOLLOWER, why);
        }
        inFlight.values().forEach(frame -> frame.giveUp(Errors.NOT_LEADER_OR_FOLLOWER, why));
        inFlight.clear();
        bytesInFlight = 0;
    }

    private void show(Leadership next) {
        if (!next.equals(leadership)) {
            LOG.info("shard {}: {}", name, next.words());
            leadership = next;
            listeners.forEach(listener -> listener.onLeadership(next));
        }
    }

    private void expire() {
        long now = nanos.getAsLong();
        while (!waiting.isEmpty() && waiting.getFirst().deadlineNs() - now <= 0) {
            Pending late = waiting.removeFirst();
            tookOut(late);
            late.refuse(
                    Errors.REQUEST_TIMED_OUT,
                    "timed out in the queue of the shard writer: shard=" + name);
        }
        for (Frame frame : inFlight.values()) {
            if (now - frame.submittedNs() < limits.produceTimeout().toNanos()) {
                break;
            }
            frame.giveUp(Errors.REQUEST_TIMED_OUT, "timed out waiting for commit: shard=" + name);
        }
    }

    private boolean mayFrame() {
        return leading != null
                && !leading.goesAway()
                && !waiting.isEmpty()
                && !leading.isPaused(nanos)
                && inFlight.size() < limits.framesInFlightMax()
                && (inFlight.size() < limits.pipelinedFramesMax()
                        || hurriedWaiting > 0
                        || bytesWaiting >= limits.frameBytesTarget())
                && bytesInFlight < limits.bytesInFlightMax()
                && !stopping;
    }

    private void submitFrame() {
        Leading current = leading;
        if (current == null) {
            return;
        }
        Frame frame = buildFrame(current);
        if (frame.table().slices().isEmpty()) {
            frame.repeats().forEach(this::answerRepeat);
            current.forgetIdle();
            return;
        }
        Submission submission = new Submission(frame);
        Optional<String> refused =
                raft.submit(frame.table().encode(), frame.body().duplicate(), submission);
        if (refused.isPresent()) {
            String why = refused.get();
            frame.giveUp(Errors.NOT_LEADER_OR_FOLLOWER, why);
            frame.repeats()
                    .forEach(repeat -> repeat.append().refuse(Errors.NOT_LEADER_OR_FOLLOWER, why));
            abandon("raft refused a frame: error=" + why);
            return;
        }
        bytesInFlight += frame.sizeInBytes();
        current.submitted(frame);
        current.forgetIdle();
        frame.answerWhenDone();
        frame.repeats().forEach(this::answerRepeat);
    }

    private Frame buildFrame(Leading current) {
        List<Pending> requests = FrameBuilder.take(waiting, limits);
        requests.forEach(this::tookOut);
        long nowMs = clock.millis();
        lastFrameTimeMs = Math.max(lastFrameTimeMs, nowMs);
        long appendTimeMs = lastFrameTimeMs - nowMs > CLOCK_SKEW_MAX_MS ? nowMs : lastFrameTimeMs;
        return new FrameBuilder(current, lastFrameTimeMs, appendTimeMs, requests)
                .build(nanos.getAsLong());
    }

    /// A frame on its way. It is in flight before any disk has it, so whoever flushes or applies it
    /// finds it.
    private final class Submission implements RaftGroup.Submitter {
        private final Frame frame;
        private volatile long index;

        Submission(Frame frame) {
            this.frame = frame;
        }

        @Override
        public void logged(LogPosition position) {
            index = position.index();
            inFlight.put(index, frame);
        }

        @Override
        public void lost(String why) {
            ended(frame, index, new Frame.End.Lost(why));
        }
    }

    /// A frame was applied, of this broker or of another. Apply thread.
    public void applied(long term, long index, ShardState.Result result) {
        Frame frame = inFlight.get(index);
        if (frame != null && frame.table().writerTerm() == term) {
            ended(frame, index, new Frame.End.Applied(result));
        }
    }

    private void ended(Frame frame, long index, Frame.End end) {
        if (frame.end().complete(end)) {
            inbox.add(new Event.Done(frame, index, end, nanos.getAsLong()));
            // A request that is counted later wakes the writer itself.
            if (queuedRequests.get() > 0
                    || !(end instanceof Frame.End.Applied(ShardState.Result result))
                    || result.droppedAny()) {
                LockSupport.unpark(thread);
            }
        }
    }

    private void answerRepeat(Frame.Repeat repeat) {
        if (repeat.endOffset() > repeat.replica().highWatermark()) {
            for (Frame frame : inFlight.values()) {
                if (frame.holds(repeat)) {
                    frame.answerWith(repeat);
                    return;
                }
            }
        }
        repeat.append().answer(repeat.outcome());
    }
}
