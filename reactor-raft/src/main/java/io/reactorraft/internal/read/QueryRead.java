package io.reactorraft.internal.read;

import io.reactorraft.RaftException;
import io.reactorraft.internal.request.PendingRead;
import io.reactorraft.internal.threads.SerialQueue;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Operators;

/**
 * A subscription to a read, with its query. Runs the query on the apply thread and tells the subscriber on the signal thread.
 *
 * <p>It is the subscriber's subscription, too: reads are many and short, and each further object costs as much as the query.
 */
final class QueryRead<T> extends Operators.MonoSubscriber<T, T> implements PendingRead, Runnable {
    private static final int NEW = 0;
    private static final int WAITING = 1;
    private static final int DONE = 2;

    @SuppressWarnings("rawtypes")
    private static final AtomicIntegerFieldUpdater<QueryRead> PHASE =
            AtomicIntegerFieldUpdater.newUpdater(QueryRead.class, "phase");

    private final LongFunction<? extends @Nullable T> query;
    private final SerialQueue signals;
    private final PendingReads reads;
    private final long deadlineNanos;
    private volatile int phase;
    private volatile boolean trustsLease;
    private volatile long leaseTerm;
    private @Nullable T result; // these are set by whoever has ended it, before the subscriber is told
    private @Nullable Throwable failure;
    private volatile boolean isAnswered;

    QueryRead(
            CoreSubscriber<? super T> subscriber,
            LongFunction<? extends @Nullable T> query,
            SerialQueue signals,
            PendingReads reads,
            long deadlineNanos,
            boolean trustsLease) {
        super(subscriber);
        this.trustsLease = trustsLease;
        this.query = query;
        this.signals = signals;
        this.reads = reads;
        this.deadlineNanos = deadlineNanos;
    }

    /** It has room, and waits from now on. False if its subscriber has left already. */
    boolean begin() {
        return PHASE.compareAndSet(this, NEW, WAITING);
    }

    private boolean end() {
        return PHASE.compareAndSet(this, WAITING, DONE);
    }

    @Override
    public void answer(long index) {
        if (left()) {
            return;
        }
        T value = null;
        Throwable thrown = null;
        try {
            value = query.apply(index);
        } catch (Throwable ofQuery) { // the query is the caller's, and so is its failure
            thrown = ofQuery;
        }
        if (trustsLease && !reads.leaseHolds(leaseTerm)) {
            asksQuorum(); // the lease ended before the state was read, which may be old: a quorum is asked after all
            reads.submit(this);
        } else if (end()) {
            reads.answered(deadlineNanos);
            result = value;
            failure = thrown;
            isAnswered = true;
        }
    }

    @Override
    public void fail(RaftException why) {
        if (end()) {
            failure = why;
            signals.post(this);
        }
    }

    /** The subscriber leaves. */
    @Override
    public void cancel() {
        super.cancel();
        if (PHASE.getAndSet(this, DONE) == WAITING) {
            reads.release();
        }
    }

    @Override
    public boolean hasAnswer() {
        return isAnswered;
    }

    @Override
    public void tell() {
        if (isAnswered) {
            isAnswered = false; // a read that was asked about again is in two batches
            run();
        }
    }

    /** Tells the subscriber. Signal thread. */
    @Override
    public void run() {
        T answer = result;
        result = null; // this read may be kept for a while, and its answer may be large
        try {
            if (failure != null) {
                refuse(failure);
            } else if (answer != null) {
                tell(answer);
            } else if (!isCancelled()) {
                actual.onComplete();
            }
        } finally {
            reads.release();
        }
    }

    private void tell(T answer) {
        try {
            complete(answer);
        } catch (Throwable ofSubscriber) { // Reactor throws what it takes for fatal, like a missing class
            actual.onError(ofSubscriber);
        }
    }

    /** Tells the subscriber that there is no answer. */
    void refuse(Throwable why) {
        if (!isCancelled()) {
            actual.onError(why);
        }
    }

    @Override
    public long deadlineNanos() {
        return deadlineNanos;
    }

    @Override
    public void underLease(long term) {
        leaseTerm = term;
    }

    @Override
    public void asksQuorum() {
        trustsLease = false;
    }

    @Override
    public boolean trustsLease() {
        return trustsLease;
    }

    @Override
    public boolean left() {
        return phase == DONE;
    }
}
