package io.reactorraft.internal.loop;

import io.reactorraft.RaftException;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.Ready;
import io.reactorraft.internal.threads.NodeCrew;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import java.time.Duration;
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
 * The loop that owns the core. All other parts of a node reach the core through it.
 *
 * <pre>
 *   any thread ── post ──▶ Inbox ──▶ drain all ──▶ core ──▶ Ready ──▶ {@code ReadyPipeline}
 *                                     ▲                                   │
 *                                     └────────── request(1) ◀────────────┘
 * </pre>
 *
 * <p>The loop is there as long as its node. It runs from {@link #begin}, when the log is recovered, until its subscriber
 * cancels. Events that are posted before or after that are forgotten.
 *
 * <p>A turn takes all events that wait and lets the core see them. Each {@link Turn} then adds what it has gathered, and one
 * {@link Ready} is emitted for all of it. So one sync, and one message to each peer, carry many proposals. {@code request(1)}
 * says only "handed on, give me the next": the core learns from the responses of the log and of the applier what is durable
 * and what is applied.
 *
 * <p>Each turn is a task of its own, so that other loops and timers run between two turns. A turn is taken only for an event, for a
 * {@link #wake}, or for demand that comes after a Ready was handed on.
 *
 * <p><b>Threads.</b> Any thread may post, receive and wake. Everything else runs on one worker. An exception from the core is
 * a broken invariant: it ends the Flux with that error, and with it the node.
 */
public final class RunLoop {
    private final Inbox inbox = new Inbox();

    /** Whether a turn runs, or has been handed to the worker. */
    private final AtomicBoolean hasTurn = new AtomicBoolean();

    private final AtomicLong requested = new AtomicLong();
    private final Scheduler.Worker worker;
    private final LongSupplier nanoTime;
    private final Flux<Ready> readies = new Readies();
    private final Runnable turn = this::takeTurn;
    private final Runnable wakeForEvents = this::turnIfNeeded;
    private Turn[] turns = {};
    private long toldNanos;
    private volatile @Nullable RawNode core;
    private @Nullable CoreSubscriber<? super Ready> subscriber;
    private volatile boolean ended;
    private volatile boolean isWoken;
    private volatile boolean isEmitting;
    private volatile @Nullable Calm calm;
    private volatile boolean heartbeatWaits;

    /** A part of the node that takes part in each turn of the loop. */
    public interface Turn {
        /** Before the events. */
        default void beforeEvents(RawNode core) {}

        /** Between the events and the Ready. Returns whether more waits than one turn takes: another turn follows at once. */
        default boolean take(RawNode core) {
            return false;
        }
    }

    /** A leader is known, and all that this node has of the log is committed. */
    private record Calm(long term, long committed) {}

    public RunLoop(Scheduler.Worker worker, LongSupplier nanoTime) {
        this.worker = worker;
        this.nanoTime = nanoTime;
    }

    /** The log is recovered: events happen to this core from now on. The parts have their turns in this order. */
    public void begin(RawNode recovered, Turn... parts) {
        turns = parts;
        toldNanos = nanoTime.getAsLong();
        core = recovered;
    }

    /** Lets the event happen to the core, soon, on the loop's thread. Never blocks. False if the loop does not run yet. */
    public boolean post(Inbox.Event event) {
        if (core == null) {
            return false;
        }
        if (!ended) {
            inbox.offer(event);
            turnSoon();
        }
        return true;
    }

    /**
     * Like {@link #post}, for an event that is not urgent. A thread of the crew wakes the loop only at the end of its round, and not at all
     * if another turn has taken the event by then.
     */
    public void postAfterRound(Inbox.Event event) {
        if (core != null && !ended) {
            inbox.offer(event);
            NodeCrew.afterRound(wakeForEvents);
        }
    }

    /** Puts a question to the core, on the loop's thread, and emits its answer. An error if the loop does not run yet. */
    public Mono<Void> ask(BiConsumer<RawNode, MonoSink<Void>> question) {
        return Mono.create(sink -> {
            if (!post(own -> question.accept(own, sink))) {
                sink.error(new RaftException.NotLeader("this node is still starting", null));
            }
        });
    }

    /** Lets the event happen to the core after a while; never if the node ends before. */
    public void postLater(Duration wait, Inbox.Event event) {
        worker.schedule(() -> post(event), wait.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** A message from a peer. False if too many wait, and this one was dropped. */
    public boolean receive(Message message) {
        return receive(message, own -> {});
    }

    /** The same; {@code afterwards} happens right after the core has seen the message. */
    public boolean receive(Message message, Inbox.Event afterwards) {
        boolean taken = !ended
                && inbox.offerMessage(message, own -> {
                    tellTime(own);
                    own.step(message);
                    afterwards.happenTo(own);
                });
        if (taken && !canWait(message)) {
            turnSoon();
        }
        return taken;
    }

    /** Tells the core how much time has passed. Loop only. */
    public void tellTime(RawNode own) {
        long now = nanoTime.getAsLong();
        own.passNanos(now - toldNanos);
        toldNanos = now;
    }

    /**
     * Returns whether the message can wait for the next tick, which saves an idle node a wake-up. That holds for a
     * heartbeat that brings no news, and for its answer: both only show that the sender is alive.
     *
     * <p>A message that confirms a read or a lease is handled at once. So is a leader's second heartbeat while the
     * first still waits: that leader is busy, and resends lost entries only after an answer.
     */
    private boolean canWait(Message message) {
        Calm now = calm;
        boolean ofLeader = message.getType() == MessageType.MSG_HEARTBEAT;
        boolean canWait = (ofLeader || message.getType() == MessageType.MSG_HEARTBEAT_RESPONSE)
                && now != null
                && message.getTerm() == now.term
                && message.getCommit() <= now.committed
                && message.getContext().isEmpty()
                && message.getHeartbeatRound() == 0
                && !(ofLeader && heartbeatWaits);
        heartbeatWaits |= ofLeader && canWait;
        return canWait;
    }

    /** Takes a turn soon, even if no event came. Does nothing before the loop runs. */
    public void wake() {
        isWoken = true;
        turnSoon();
    }

    private void turnIfNeeded() {
        if (isWoken || !inbox.isEmpty()) {
            turnSoon();
        }
    }

    /** The reason for the turn is noted first, so that a turn which ends at this moment finds it. */
    private void turnSoon() {
        if (core != null && !ended && !hasTurn.get() && hasTurn.compareAndSet(false, true)) {
            try {
                worker.schedule(turn);
            } catch (RejectedExecutionException disposed) {
                ended = true;
            }
        }
    }

    /** The loop's thread, for timers. */
    public Scheduler.Worker worker() {
        return worker;
    }

    /** What the core wants done. It has one subscriber: a Ready that nobody carries out would be lost. */
    public Flux<Ready> readies() {
        return readies;
    }

    private final class Readies extends Flux<Ready> implements Subscription {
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
                if (!isEmitting) { // else the turn looks at the demand again
                    wake();
                }
            }
        }

        @Override
        public void cancel() {
            ended = true;
        }
    }

    private void takeTurn() {
        RawNode own = core;
        CoreSubscriber<? super Ready> actual = subscriber;
        if (own == null || actual == null) {
            throw new IllegalStateException("the run loop was woken before it was subscribed");
        }
        if (ended) {
            return;
        }
        try {
            isWoken = false;
            turnOnce(own, actual);
            hasTurn.set(false);
            turnIfNeeded();
        } catch (RuntimeException | Error broken) {
            ended = true;
            actual.onError(broken);
        }
    }

    private void turnOnce(RawNode own, CoreSubscriber<? super Ready> actual) {
        heartbeatWaits = false;
        tellTime(own);
        for (Turn each : turns) {
            each.beforeEvents(own);
        }
        Inbox.Event event;
        while (!ended && (event = inbox.poll()) != null) {
            event.happenTo(own);
        }
        if (ended) {
            return;
        }
        boolean moreWaits = false;
        for (Turn each : turns) {
            moreWaits |= each.take(own);
        }
        if (moreWaits) {
            wake();
        }
        while (!ended && requested.get() > 0 && own.hasReady()) {
            requested.decrementAndGet();
            isEmitting = true;
            actual.onNext(own.ready());
            isEmitting = false;
        }
        calm = calmOf(own, calm);
    }

    private static @Nullable Calm calmOf(RawNode core, @Nullable Calm before) {
        long committed = core.commitIndex();
        if (committed != core.lastIndex() || core.leaderId().isEmpty()) {
            return null;
        }
        boolean same = before != null && before.term == core.term() && before.committed == committed;
        return same ? before : new Calm(core.term(), committed);
    }
}
