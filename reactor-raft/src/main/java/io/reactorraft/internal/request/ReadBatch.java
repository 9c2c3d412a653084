package io.reactorraft.internal.request;

import io.reactorraft.RaftException;
import io.reactorraft.internal.threads.NodeCrew;
import io.reactorraft.internal.threads.SerialQueue;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads that were confirmed together. They are answered one after another, once their index is applied. One task tells all
 * subscribers whose reads are answered by then: a task for each would cost more than most queries.
 */
public final class ReadBatch {
    /** After this many answers, the batch checks whether other work has waited for too long. */
    private static final int STRIDE = 16;

    private final long index;
    private final List<PendingRead> reads;
    private final SerialQueue signals;
    private volatile int answered;
    private volatile int told;

    /** {@code index} has to be applied before they are answered. The list must not change any more. */
    public ReadBatch(long index, List<PendingRead> reads, SerialQueue signals) {
        this.index = index;
        this.reads = reads;
        this.signals = signals;
    }

    public long index() {
        return index;
    }

    public List<PendingRead> reads() {
        return reads;
    }

    /** Apply thread. Once {@code refusal} gives an error, the remaining reads fail with it, and their queries do not run. */
    public void answer(long applied, Supplier<@Nullable RaftException> refusal) {
        boolean isAnyToBeTold = false;
        for (int i = 0; i < reads.size(); i++) {
            RaftException refused = refusal.get();
            if (refused == null) {
                reads.get(i).answer(applied);
            } else {
                reads.get(i).fail(refused);
            }
            answered = i + 1;
            // A read that was cancelled has given its room back, so it must not wait for a blocked signal thread.
            isAnyToBeTold |= reads.get(i).hasAnswer();
            if (!isAnyToBeTold) {
                told = i + 1;
            } else if (told == i) { // else the task that tells of those before it comes to this one, too
                signals.post(this::tell);
            }
            if (answered % STRIDE == 0) {
                NodeCrew.callHelp();
            }
        }
    }

    /** Signal thread. */
    private void tell() {
        int next = told;
        try {
            while (next < answered) {
                for (int end = answered; next < end; ) {
                    reads.get(next++).tell();
                    signals.progressed();
                    if (next % STRIDE == 0) {
                        NodeCrew.callHelp();
                    }
                }
                told = next;
            }
        } finally {
            if (told < next) { // a subscriber has thrown, which must not silence the others
                told = next;
                signals.post(this::tell);
            }
        }
    }

    public boolean isAnswered() {
        return answered == reads.size();
    }

    /** Whether nobody waits for an answer any more. */
    public boolean isOver() {
        return isAnswered() || reads.stream().allMatch(PendingRead::left);
    }
}
