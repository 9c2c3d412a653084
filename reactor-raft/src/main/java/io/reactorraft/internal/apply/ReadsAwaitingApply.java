package io.reactorraft.internal.apply;

import io.reactorraft.RaftException;
import io.reactorraft.internal.request.PendingRead;
import io.reactorraft.internal.request.ReadBatch;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.internal.threads.SerialQueue;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers confirmed reads on the apply thread, once their index is applied. Any thread may call the public methods. */
public final class ReadsAwaitingApply {
    private final ArrayDeque<ReadBatch> waiting = new ArrayDeque<>();
    private final AtomicInteger count = new AtomicInteger();
    private final SerialQueue queue;
    private final ReplicatedState state;
    private final ApplierStages stages;
    private final SnapshotRestore restoration;
    private final HaltAndSkip skipping;
    private final Supplier<@Nullable RaftException> refusal;
    private long first = Long.MAX_VALUE; // until the disk was read

    /** {@code refusal} says why no query may run any more, or gives null. */
    ReadsAwaitingApply(
            SerialQueue queue,
            ReplicatedState state,
            ApplierStages stages,
            SnapshotRestore restoration,
            HaltAndSkip skipping,
            Supplier<@Nullable RaftException> refusal) {
        this.queue = queue;
        this.state = state;
        this.stages = stages;
        this.restoration = restoration;
        this.skipping = skipping;
        this.refusal = refusal;
    }

    /** Reads that were handed over and are still held, answered or not. Any thread. */
    public int count() {
        return count.get();
    }

    /** Answers these reads as soon as their index is applied. */
    public void answer(ReadBatch confirmed) {
        count.addAndGet(confirmed.reads().size());
        queue.post(() -> {
            waiting.add(confirmed);
            answerDue();
        });
    }

    /** Starts to answer reads once this index is applied, which is the commit index on the disk. */
    public void answerFrom(long index) {
        queue.post(() -> holdUntil(index));
        queue.post(this::answerDue);
    }

    /** No read is answered before this index is applied, nor before a higher one that was named earlier. */
    void holdUntil(long index) {
        first = first == Long.MAX_VALUE ? index : Math.max(first, index);
    }

    void answerDue() {
        if (restoration.isUnderWay() || stages.now() == ApplierStage.ENDED) {
            return;
        }
        ApplierHalt at = skipping.halt();
        if (at != null) {
            fail(at.refusal());
        } else if (stages.now() != ApplierStage.HALTED) {
            answerUpTo(state.index());
        }
    }

    private void answerUpTo(long applied) {
        if (applied < first) {
            return;
        }
        for (Iterator<ReadBatch> each = waiting.iterator(); each.hasNext(); ) {
            ReadBatch next = each.next();
            if (next.index() <= applied) {
                each.remove();
                forget(next);
                next.answer(applied, refusal);
            }
        }
    }

    /** What a node that is not ready has to apply, as its leader has said. {@link Long#MAX_VALUE} if no such read waits. */
    long indexOfFirstCatchUp() {
        return waiting.stream()
                .filter(batch -> batch.reads().stream().anyMatch(PendingRead::isPatient))
                .mapToLong(ReadBatch::index)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Forgets reads that were answered, or whose subscribers have left. */
    void purge() {
        waiting.removeIf(batch -> {
            boolean isOver = batch.isOver();
            if (isOver) {
                forget(batch);
            }
            return isOver;
        });
    }

    /** Fails all reads but the patient ones. */
    void fail(RaftException why) {
        waiting.forEach(batch ->
                batch.reads().stream().filter(read -> !read.isPatient()).forEach(read -> read.fail(why)));
        purge();
    }

    /** Fails all reads. */
    void end(RaftException why) {
        waiting.forEach(batch -> batch.reads().forEach(read -> read.fail(why)));
        waiting.clear();
    }

    private void forget(ReadBatch batch) {
        count.addAndGet(-batch.reads().size());
    }
}
