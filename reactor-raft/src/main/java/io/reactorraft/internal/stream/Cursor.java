package io.reactorraft.internal.stream;

import io.reactorraft.Committed;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.Machine;
import io.reactorraft.stream.Position;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Operators;

/**
 * One subscription to the commands of a state machine. It is no more than the index of the last command that it emitted, and the demand.
 *
 * <p><b>Threads.</b> It takes its turns on the signal thread. Any thread may request, cancel, schedule a turn, and ask where it is.
 */
final class Cursor<C> implements Subscription {
    private final CoreSubscriber<? super Committed<C>> subscriber;
    private final Machine<C, ?> machine;
    private final String history;
    private final Source source;
    private final AtomicLong demand = new AtomicLong();
    private final AtomicBoolean isScheduled = new AtomicBoolean(true); // no turn before onSubscribe has returned
    private volatile long index;
    private volatile boolean isOver;

    /** The edition of the effects by which the index was judged. What the cursor then emits needs no further judgement. */
    private @Nullable Object judgedBy;

    /** The services of the node that a cursor uses. */
    interface Source {
        StreamScheduler turns();

        AppliedView view();

        /** Whether the view is the group's state. A node may apply an old part of its log, after its start or after a skip. */
        boolean isCurrent(AppliedView view);

        StreamLogReader pieces();

        /** Why no stream can go on here just now, for a cursor at this index; null if streams can. */
        @Nullable
        Throwable refusal(long index);

        Positions positions();

        void closed(Cursor<?> cursor);
    }

    Cursor(CoreSubscriber<? super Committed<C>> subscriber, Machine<C, ?> machine, Position after, Source source) {
        this.subscriber = subscriber;
        this.machine = machine;
        this.history = after.history();
        this.index = after.index();
        this.source = source;
    }

    /** Called before anybody else knows the cursor, so that no signal can overtake this one. */
    void announce() {
        subscriber.onSubscribe(this);
    }

    void begin() {
        source.turns().add(this::takeTurn);
    }

    Machine<C, ?> machine() {
        return machine;
    }

    long index() {
        return index;
    }

    long demand() {
        return demand.get();
    }

    /** Whether the subscriber has left. {@link #fail} closes the cursor before it marks the end. */
    boolean wasCancelled() {
        return isOver;
    }

    /** The index of the next command, which is beyond the view if there is none yet. */
    long next(AppliedView view) {
        return view.effects().next(machine.part(), index);
    }

    @Override
    public void request(long count) {
        if (Operators.validate(count) && demand.getAndAccumulate(count, Operators::addCap) == 0) {
            schedule();
        }
    }

    @Override
    public void cancel() {
        isOver = true;
        schedule();
    }

    void schedule() {
        if (isScheduled.compareAndSet(false, true)) {
            source.turns().add(this::takeTurn);
        }
    }

    /** Schedules a turn if this view has something new for the cursor. */
    void wake(AppliedView view) {
        if (isToBeJudged(view) || (demand.get() > 0 && next(view) <= view.index())) {
            schedule();
        }
    }

    /** A skip before the index is known only once this node has applied as much. */
    @SuppressWarnings("ReferenceEquality") // the same object is meant
    private boolean isToBeJudged(AppliedView view) {
        return (judgedBy != view.effects().edition() && view.index() >= index)
                || !source.positions().isOfLog(history, view);
    }

    private int takeTurn() {
        isScheduled.set(false);
        AppliedView view = source.view();
        if (isOver) {
            close();
            return 0;
        }
        Throwable failure = source.refusal(index);
        boolean mayGoOn = failure == null && source.isCurrent(view);
        if (mayGoOn && isToBeJudged(view)) {
            judgedBy = view.effects().edition();
            failure = source.positions().gapAt(history, index, view);
        }
        if (failure != null) {
            fail(failure);
            return 0;
        }
        return mayGoOn && demand.get() > 0 ? advance(view) : 0;
    }

    private int advance(AppliedView view) {
        long next = next(view);
        if (next > view.index()) {
            return 0;
        }
        Piece<C> piece = source.pieces().find(machine, view, next);
        if (piece == null) {
            source.pieces().await(this);
            return 0;
        }
        int emitted = emit(piece.commands(), piece.placeOf(next));
        long left = demand.updateAndGet(before -> before == Long.MAX_VALUE ? before : before - emitted);
        if (left > 0 && next(view) <= view.index()) {
            schedule();
        }
        return emitted;
    }

    private int emit(List<Committed<C>> commands, int from) {
        int most = Math.min(commands.size() - from, StreamScheduler.MAX_PER_TURN);
        int emitted = 0;
        try {
            while (emitted < most && emitted < demand.get() && !isOver) {
                subscriber.onNext(commands.get(from + emitted++));
            }
        } catch (RuntimeException | Error ofSubscriber) { // Reactive Streams, rule 2.13: that counts as a cancel
            cancel();
            throw ofSubscriber;
        }
        if (emitted > 0) {
            index = commands.get(from + emitted - 1).index();
        }
        return emitted;
    }

    /** Ends the stream, and throws what the subscriber throws. */
    void fail(Throwable why) {
        close();
        if (!isOver) {
            isOver = true;
            subscriber.onError(why);
        }
    }

    private void close() {
        source.pieces().forget(this);
        source.closed(this);
    }
}
