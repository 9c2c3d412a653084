package io.reactorraft.internal.apply;

import io.reactorraft.RaftException;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Confirmed reads that wait until this node has applied their index. Apply thread, but for the count. */
final class HeldReads {
    private final ArrayDeque<ReadBatch> waiting = new ArrayDeque<>();
    private final AtomicInteger count = new AtomicInteger();
    private final Supplier<@Nullable RaftException> refusal;
    private long first = Long.MAX_VALUE; // until the disk was read

    /** {@code refusal} says why no query may run any more, or gives null. */
    HeldReads(Supplier<@Nullable RaftException> refusal) {
        this.refusal = refusal;
    }

    /** Reads that were handed over and are still held, answered or not. Any thread. */
    int count() {
        return count.get();
    }

    /** Reads are on their way to the apply thread. Any thread. */
    void announced(ReadBatch batch) {
        count.addAndGet(batch.reads().size());
    }

    void add(ReadBatch announced) {
        waiting.add(announced);
    }

    /** No read is answered before this index is applied, nor before a higher one that was named earlier. */
    void answerFrom(long index) {
        first = first == Long.MAX_VALUE ? index : Math.max(first, index);
    }

    void answerUpTo(long applied) {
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
