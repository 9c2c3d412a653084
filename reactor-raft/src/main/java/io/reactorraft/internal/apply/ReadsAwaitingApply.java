package io.reactorraft.internal.apply;

import io.reactorraft.RaftException;
import io.reactorraft.internal.request.PendingRead;
import io.reactorraft.internal.request.ReadBatch;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.internal.threads.SerialQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Answers confirmed reads on the apply thread, once their index is applied. Any thread may call the public methods. */
public final class ReadsAwaitingApply {
    /** Ordered by index, so that a new read or entry costs nothing for the reads that go on waiting. */
    private final NavigableMap<Long, List<ReadBatch>> waiting = new TreeMap<>();

    private final AtomicInteger count = new AtomicInteger();
    private final SerialQueue queue;
    private final ReplicatedState state;
    private final ApplierStages stages;
    private final SnapshotRestore restoration;
    private final HaltAndSkip skipping;
    private final Supplier<@Nullable RaftException> beforeQuery;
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
        this.beforeQuery = () -> {
            queue.progressed(); // many queries in a row are no state machine that hangs
            return refusal.get();
        };
    }

    /** Reads that were handed over and are still held, answered or not. Any thread. */
    public int count() {
        return count.get();
    }

    /** Answers these reads as soon as their index is applied. */
    public void answer(ReadBatch confirmed) {
        count.addAndGet(confirmed.reads().size());
        queue.post(() -> {
            waiting.computeIfAbsent(confirmed.index(), index -> new ArrayList<>())
                    .add(confirmed);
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
        while (!waiting.isEmpty() && waiting.firstKey() <= applied) {
            for (ReadBatch due : waiting.pollFirstEntry().getValue()) {
                forget(due);
                due.answer(applied, beforeQuery);
            }
        }
    }

    private Stream<ReadBatch> batches() {
        return waiting.values().stream().flatMap(List::stream);
    }

    /** What a node that is not ready has to apply, as its leader has said. {@link Long#MAX_VALUE} if no such read waits. */
    long indexOfFirstCatchUp() {
        return batches()
                .filter(batch -> batch.reads().stream().anyMatch(PendingRead::isPatient))
                .mapToLong(ReadBatch::index)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Forgets reads that were answered, or whose subscribers have left. */
    void purge() {
        waiting.values().forEach(batches -> batches.removeIf(this::forgetIfOver));
        waiting.values().removeIf(List::isEmpty);
    }

    private boolean forgetIfOver(ReadBatch batch) {
        boolean isOver = batch.isOver();
        if (isOver) {
            forget(batch);
        }
        return isOver;
    }

    /** Fails all reads but the patient ones. */
    void fail(RaftException why) {
        batches()
                .forEach(batch ->
                        batch.reads().stream().filter(read -> !read.isPatient()).forEach(read -> read.fail(why)));
        purge();
    }

    /** Fails all reads. */
    void end(RaftException why) {
        batches().forEach(batch -> batch.reads().forEach(read -> read.fail(why)));
        waiting.clear();
    }

    private void forget(ReadBatch batch) {
        count.addAndGet(-batch.reads().size());
    }
}
