package io.reactorraft.internal.stream;

import io.reactorraft.Committed;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.Machine;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.replicated.Effects;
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
    /** Commands of one turn. Other signals of the node, such as a lost leadership, wait for no more than that. */
    static final int MAX_PER_TURN = 256;

    private final CoreSubscriber<? super Committed<C>> subscriber;
    private final Machine<C, ?> machine;
    private final String history;
    private final Source source;
    private final AtomicLong demand = new AtomicLong();
    private final AtomicBoolean isScheduled = new AtomicBoolean(true); // no turn before onSubscribe has returned
    private volatile long index;
    private volatile boolean isOver;

    /** The effects against which the index was judged. What the cursor then emits from them needs no further judgement. */
    private @Nullable Effects judgedBy;

    /** What a cursor needs of its node. */
    interface Source {
        SerialQueue signals();

        AppliedView view();

        Pieces pieces();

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

    void begin() {
        subscriber.onSubscribe(this);
        source.signals().post(this::takeTurn);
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
            source.signals().post(this::takeTurn);
        }
    }

    /** Schedules a turn if this view has something new for the cursor. */
    void wake(AppliedView view) {
        if (isToBeJudged(view) || (demand.get() > 0 && next(view) <= view.index())) {
            schedule();
        }
    }

    /** A skip before the index is known only once this node has applied as much. */
    private boolean isToBeJudged(AppliedView view) {
        return (judgedBy != view.effects() && view.index() >= index)
                || !history.equals(source.positions().history(view));
    }

    private void takeTurn() {
        isScheduled.set(false);
        AppliedView view = source.view();
        if (isOver) {
            close();
            return;
        }
        Throwable failure = source.refusal(index);
        if (failure == null && isToBeJudged(view)) {
            failure = source.positions().gapAt(history, index, view);
            judgedBy = view.effects();
        }
        if (failure != null) {
            fail(failure);
        } else if (demand.get() > 0) {
            advance(view);
        }
    }

    private void advance(AppliedView view) {
        long next = next(view);
        if (next > view.index()) {
            return;
        }
        Piece<C> piece = source.pieces().find(machine, view.effects(), next);
        if (piece == null) {
            source.pieces().await(this);
            return;
        }
        int emitted = emit(piece.commands(), piece.placeOf(next));
        long left = demand.updateAndGet(before -> before == Long.MAX_VALUE ? before : before - emitted);
        if (left > 0 && next(view) <= view.index()) {
            schedule();
        }
    }

    private int emit(List<Committed<C>> commands, int from) {
        int most = Math.min(commands.size() - from, MAX_PER_TURN);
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

    /** Ends the stream. The subscriber is told by a task of its own, so that it cannot disturb the caller. */
    void fail(Throwable why) {
        close();
        if (!isOver) {
            isOver = true;
            source.signals().post(() -> subscriber.onError(why));
        }
    }

    private void close() {
        source.pieces().forget(this);
        source.closed(this);
    }
}
