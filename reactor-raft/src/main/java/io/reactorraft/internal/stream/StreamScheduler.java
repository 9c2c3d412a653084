package io.reactorraft.internal.stream;

import io.reactorraft.internal.threads.SerialQueue;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import reactor.util.concurrent.Queues;

/**
 * The queue in which all streams of a node wait for the signal thread. The whole line takes one place in that thread's
 * queue. So a lost leadership or the answer to a write waits for a few commands only, however many streams replay.
 *
 * <p><b>Threads.</b> Any. A cursor has one turn in the line at most.
 */
final class StreamScheduler {
    /** Commands that one cursor emits in a turn. Once turns have emitted so many together, other signals come first. */
    static final int MAX_PER_TURN = 256;

    private final SerialQueue signals;
    private final Queue<IntSupplier> line =
            Queues.<IntSupplier>unboundedMultiproducer().get();
    private final AtomicInteger waiting = new AtomicInteger();

    StreamScheduler(SerialQueue signals) {
        this.signals = signals;
    }

    /** The turn answers how many commands it has emitted or decoded. */
    void add(IntSupplier turn) {
        line.add(turn);
        if (waiting.getAndIncrement() == 0) {
            signals.post(this::serve);
        }
    }

    private void serve() {
        int commands = 0;
        do {
            try {
                commands += Math.max(1, Objects.requireNonNull(line.poll()).getAsInt());
            } catch (Throwable ofSubscriber) { // it must not silence the other streams
                signals.report(ofSubscriber);
            }
            if (waiting.decrementAndGet() == 0) {
                return;
            }
        } while (commands < MAX_PER_TURN);
        signals.post(this::serve);
    }
}
