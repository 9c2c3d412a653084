package io.reactorraft.internal.loop;

import io.reactorraft.RaftException;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.Ready;
import io.reactorraft.internal.threads.NodeCrew;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Operators;
import reactor.core.scheduler.Scheduler;

/**
 * The event loop that owns the Raft core. All other components of a node access the core through this loop.
 *
 * <pre>
 *   any thread ── post ──▶ Inbox ──▶ drain all ──▶ core ──▶ Ready ──▶ {@code ReadyPipeline}
 *                                     ▲                                   │
 *                                     └────────── request(1) ◀────────────┘
 * </pre>
 *
 * <p>The loop runs from {@link #begin}, when the log has been recovered, until its subscriber cancels. Events that are posted before
 * or after that are dropped.
 *
 * <p>One iteration of the loop is called a turn. A turn runs all queued events on the core, lets each {@link Turn} add its pending
 * work, and emits one {@link Ready} for the whole batch. So one fsync, and one message to each peer, carry many proposals. {@code
 * request(1)} only asks for the next Ready. The log and the applier report separately what is durable and what is applied.
 *
 * <p>Each turn is a separate task, so other loops and timers can run between two turns. A turn is scheduled only for an event, for a
 * {@link #wake}, or for demand that arrives after a Ready was emitted.
 *
 * <p><b>Threads.</b> Any thread may post, receive and wake. Everything else runs on one worker. An exception from the core means
 * that an invariant is broken. It terminates the Flux, which stops the node.
 */
public final class RunLoop {
    private final Inbox inbox = new Inbox();

    /** Whether a turn is running, or is scheduled on the worker. */
    private final AtomicBoolean isTurnScheduled = new AtomicBoolean();

    private final AtomicLong requested = new AtomicLong();
    private final Scheduler.Worker worker;
    private final LongSupplier nanoTime;
    private final Flux<Ready> readies = new ReadyFlux();
    private final Runnable turn = this::runTurn;
    private final Runnable wakeForEvents = this::scheduleTurnIfNeeded;
    private Turn[] participants = {};
    private long clockNanos;
    private volatile @Nullable RawNode core;
    private @Nullable CoreSubscriber<? super Ready> subscriber;
    private volatile boolean ended;
    private volatile boolean isWakeRequested;
    private volatile boolean isEmitting;
    private volatile @Nullable IdleState idleState;
    private volatile boolean hasDeferredHeartbeat;

    /** A component of the node that the loop calls in every turn. */
    public interface Turn {
        /** Runs before the queued events. */
        default void beforeEvents(RawNode core) {}

        /** Passes pending work to the core, after the events. Returns true if work remains, so that another turn follows. */
        default boolean take(RawNode core) {
            return false;
        }
    }

    /** The term and commit index of an idle node: one that knows its leader, and whose whole log is committed. */
    private record IdleState(long term, long committed) {}

    public RunLoop(Scheduler.Worker worker, LongSupplier nanoTime) {
        this.worker = worker;
        this.nanoTime = nanoTime;
    }

    /** Starts the loop with the core that was recovered from the log. Every turn calls the components in the given order. */
    public void begin(RawNode recovered, Turn... parts) {
        participants = parts;
        clockNanos = nanoTime.getAsLong();
        core = recovered;
    }

    /** Queues an event to run on the loop's thread. Never blocks. Returns false if the loop has not started yet. */
    public boolean post(Inbox.Event event) {
        if (core == null) {
            return false;
        }
        if (!ended) {
            inbox.offer(event);
            scheduleTurn();
        }
        return true;
    }

    /**
     * Like {@link #post}, for an event that is not urgent. If the caller is a thread of the {@link NodeCrew}, it wakes the loop only
     * after its current batch of tasks, and only if no other turn has run the event by then.
     */
    public void postAfterRound(Inbox.Event event) {
        if (core != null && !ended) {
            inbox.offer(event);
            NodeCrew.afterRound(wakeForEvents);
        }
    }

    /** Runs a request on the loop's thread. The request completes the returned Mono. Fails if the loop has not started yet. */
    public Mono<Void> ask(BiConsumer<RawNode, MonoSink<Void>> request) {
        return Mono.create(sink -> {
            if (!post(raft -> request.accept(raft, sink))) {
                sink.error(new RaftException.NotLeader("this node is still starting", null));
            }
        });
    }

    /** Posts the event after a delay. The event is dropped if the node stops first. */
    public void postLater(Duration delay, Inbox.Event event) {
        worker.schedule(() -> post(event), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Like {@link #postLater}, for an event that only reads the core, and so needs no turn. Call this only on the loop's thread. */
    public void runLater(Duration delay, Inbox.Event event) {
        RawNode raft = Objects.requireNonNull(core);
        Runnable unlessEnded = () -> {
            if (!ended) {
                event.runOn(raft);
            }
        };
        worker.schedule(unlessEnded, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Queues a message from a peer. Returns false if the message was dropped, because the inbox is full or the loop has ended. */
    public boolean receive(Message message) {
        return receive(message, raft -> {});
    }

    /** Like {@link #receive(Message)}, and runs {@code afterwards} right after the core has processed the message. */
    public boolean receive(Message message, Inbox.Event afterwards) {
        boolean accepted = !ended
                && inbox.offerMessage(message, raft -> {
                    advanceClock(raft);
                    raft.step(message);
                    afterwards.runOn(raft);
                });
        if (accepted && !canDefer(message)) {
            scheduleTurn();
        }
        return accepted;
    }

    /** Advances the core's clock by the time that has elapsed. Call this only on the loop's thread. */
    public void advanceClock(RawNode raft) {
        long now = nanoTime.getAsLong();
        raft.passNanos(now - clockNanos);
        clockNanos = now;
    }

    /**
     * Returns whether the message can wait for the next tick, which saves an idle node a wake-up. A heartbeat with no new term or commit
     * index can wait, and so can its response: both only show that the sender is alive.
     *
     * <p>A message that confirms a read or a lease is handled immediately. So is a leader's second heartbeat while the first is still
     * queued: that leader is busy, and resends lost entries only after a response.
     */
    private boolean canDefer(Message message) {
        IdleState now = idleState;
        boolean isFromLeader = message.getType() == MessageType.MSG_HEARTBEAT;
        boolean canDefer = mayDefer(message)
                && now != null
                && message.getTerm() == now.term
                && message.getCommit() <= now.committed
                && !(isFromLeader && hasDeferredHeartbeat);
        hasDeferredHeartbeat |= isFromLeader && canDefer;
        return canDefer;
    }

    /** Returns whether the message is of a kind that an idle node may leave in its inbox until the next tick. */
    public static boolean mayDefer(Message message) {
        MessageType type = message.getType();
        return (type == MessageType.MSG_HEARTBEAT || type == MessageType.MSG_HEARTBEAT_RESPONSE)
                && message.getContext().isEmpty()
                && message.getHeartbeatRound() == 0;
    }

    /** Schedules a turn even if no event is queued. No turn is scheduled before the loop has started. */
    public void wake() {
        isWakeRequested = true;
        scheduleTurn();
    }

    private void scheduleTurnIfNeeded() {
        if (isWakeRequested || !inbox.isEmpty()) {
            scheduleTurn();
        }
    }

    /** Callers first queue their event or set their flag, so that a turn which is just ending cannot miss the work. */
    private void scheduleTurn() {
        if (core != null && !ended && !isTurnScheduled.get() && isTurnScheduled.compareAndSet(false, true)) {
            try {
                worker.schedule(turn);
            } catch (RejectedExecutionException disposed) {
                ended = true;
            }
        }
    }

    /** Returns the loop's worker, on which timers can be scheduled. */
    public Scheduler.Worker worker() {
        return worker;
    }

    /** Returns the batches of work that the core produces. Only one subscriber is allowed, and it must process every batch. */
    public Flux<Ready> readies() {
        return readies;
    }

    private final class ReadyFlux extends Flux<Ready> implements Subscription {
        @Override
        public void subscribe(CoreSubscriber<? super Ready> actual) {
            if (subscriber != null) {
                Operators.error(actual, new IllegalStateException("the run loop has exactly one subscriber"));
                return;
            }
            subscriber = actual;
            actual.onSubscribe(this);
        }

        @Override
        public void request(long n) {
            if (Operators.validate(n)) {
                requested.updateAndGet(before -> Operators.addCap(before, n));
                if (!isEmitting) { // otherwise the running turn checks the demand again
                    wake();
                }
            }
        }

        @Override
        public void cancel() {
            ended = true;
        }
    }

    private void runTurn() {
        RawNode raft = core;
        CoreSubscriber<? super Ready> actual = subscriber;
        if (raft == null || actual == null) {
            throw new IllegalStateException("the run loop was woken before it was subscribed");
        }
        if (ended) {
            return;
        }
        try {
            isWakeRequested = false;
            processEvents(raft, actual);
            isTurnScheduled.set(false);
            scheduleTurnIfNeeded();
        } catch (RuntimeException | Error failure) {
            ended = true;
            actual.onError(failure);
        }
    }

    private void processEvents(RawNode raft, CoreSubscriber<? super Ready> actual) {
        hasDeferredHeartbeat = false;
        advanceClock(raft);
        for (Turn each : participants) {
            each.beforeEvents(raft);
        }
        Inbox.Event event;
        while (!ended && (event = inbox.poll()) != null) {
            event.runOn(raft);
        }
        if (ended) {
            return;
        }
        boolean hasMoreWork = false;
        for (Turn each : participants) {
            hasMoreWork |= each.take(raft);
        }
        if (hasMoreWork) {
            wake();
        }
        while (!ended && requested.get() > 0 && raft.hasReady()) {
            requested.decrementAndGet();
            isEmitting = true;
            actual.onNext(raft.ready());
            isEmitting = false;
        }
        idleState = idleStateOf(raft, idleState);
    }

    private static @Nullable IdleState idleStateOf(RawNode core, @Nullable IdleState before) {
        long committed = core.commitIndex();
        if (committed != core.lastIndex() || core.leaderId().isEmpty()) {
            return null;
        }
        boolean same = before != null && before.term == core.term() && before.committed == committed;
        return same ? before : new IdleState(core.term(), committed);
    }
}
