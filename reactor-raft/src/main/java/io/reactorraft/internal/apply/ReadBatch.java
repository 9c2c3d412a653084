package io.reactorraft.internal.apply;

import io.reactorraft.internal.threads.NodeCrew;
import io.reactorraft.internal.threads.SerialQueue;
import java.util.List;

/**
 * Reads that were confirmed together. They are answered one after another, once their index is applied. One task tells all
 * subscribers whose reads are answered by then: a task for each would cost more than most queries.
 */
public final class ReadBatch {
    /** After so many answers it looks whether other work has waited for too long. */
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

    /** Apply thread. */
    void answer(long applied) {
        for (int i = 0; i < reads.size(); i++) {
            reads.get(i).answer(applied);
            answered = i + 1;
            if (told == i) { // else the task that tells of those before it comes to this one, too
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
