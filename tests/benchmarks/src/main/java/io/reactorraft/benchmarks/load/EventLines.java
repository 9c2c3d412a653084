package io.reactorraft.benchmarks.load;

import io.netty.buffer.ByteBuf;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the lines of a stream of server-sent events by what they begin with, however the bytes are cut.
 *
 * <p><b>Threads.</b> {@link #take} on one at a time, the rest on any.
 */
public final class EventLines {
    private final AtomicInteger ids = new AtomicInteger();
    private final AtomicInteger data = new AtomicInteger();
    private boolean begins = true;

    public EventLines take(ByteBuf bytes) {
        int at = bytes.readerIndex();
        while (at < bytes.writerIndex()) {
            byte read = bytes.getByte(at);
            if (begins && read == 'i') {
                ids.incrementAndGet();
            } else if (begins && read == 'd') {
                data.incrementAndGet();
            }
            int end = bytes.indexOf(at, bytes.writerIndex(), (byte) '\n');
            begins = end >= 0;
            at = begins ? end + 1 : bytes.writerIndex();
        }
        return this;
    }

    /** Ids of events and bookmarks. */
    public int ids() {
        return ids.get();
    }

    /** Events with data: changes, or values of leadership. */
    public int data() {
        return data.get();
    }
}
