package io.reactorraft.internal.loop;

import io.reactorraft.core.RawNode;
import io.reactorraft.proto.Message;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.util.concurrent.Queues;

/**
 * Events for the core, from all threads, in the order in which they came.
 *
 * <p>Messages from peers are bounded by {@link #MAX_MESSAGES} and {@link #MAX_BYTES}. Beyond that the newest is
 * dropped, which Raft treats like any lost message. Other events need no limit: there is one response for each storage
 * task, and one tick at a time.
 *
 * <p><b>Threads.</b> Any thread offers; only the loop takes.
 */
public final class Inbox {

    /** Messages from peers that may wait for the loop. */
    static final int MAX_MESSAGES = 16_384;

    /** Bytes of the messages from peers that may wait for the loop. */
    static final long MAX_BYTES = 64L << 20;

    private final Queue<Event> events = Queues.<Event>unboundedMultiproducer().get();
    private final AtomicInteger messages = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();

    /** An action that is run on the core, on the loop's thread. */
    @FunctionalInterface
    public interface Event {
        void runOn(RawNode core);
    }

    /** Queues a local event. */
    void offer(Event event) {
        events.add(event);
    }

    /** Queues the event that handles a peer's message. Returns false if the inbox is full and the message was dropped. */
    boolean offerMessage(Message message, Event event) {
        int size = message.getSerializedSize();
        if (messages.incrementAndGet() > MAX_MESSAGES) {
            messages.decrementAndGet();
            return false;
        }
        if (bytes.addAndGet(size) > MAX_BYTES) {
            release(size);
            return false;
        }
        events.add(core -> {
            release(size);
            event.runOn(core);
        });
        return true;
    }

    @Nullable
    Event poll() {
        return events.poll();
    }

    /** Any thread. */
    boolean isEmpty() {
        return events.isEmpty();
    }

    private void release(int size) {
        messages.decrementAndGet();
        bytes.addAndGet(-size);
    }
}
