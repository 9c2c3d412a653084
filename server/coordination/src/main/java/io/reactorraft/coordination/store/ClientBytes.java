package io.reactorraft.coordination.store;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the memory that all clients together take, over all ports: requests that arrive, and answers and events that wait to be
 * read. Many clients that send or read slowly must not fill the heap. Safe on any thread.
 */
public final class ClientBytes {

    private static final long MAX_BYTES = 128L << 20;

    /** Enough for some of the largest events, however small the heap is. */
    private static final long LEAST = 16L << 20;

    private static final int HEAP_TO_CLIENTS = 8;

    private final long limit;
    private final AtomicLong taken = new AtomicLong();

    /** With room for so many bytes. */
    public ClientBytes(long limit) {
        this.limit = limit;
    }

    /** An eighth of the heap, and 128 MiB at most. */
    public static ClientBytes ofProcess() {
        return new ClientBytes(
                Math.min(MAX_BYTES, Math.max(LEAST, Runtime.getRuntime().maxMemory() / HEAP_TO_CLIENTS)));
    }

    public long limit() {
        return limit;
    }

    public long taken() {
        return taken.get();
    }

    public boolean isFull() {
        return taken.get() > limit;
    }

    /** What one request, connection or watch takes. Close it when that ends, however it ends. */
    public Share share() {
        return new Share();
    }

    /** Owned by one client. Once closed, it takes nothing. */
    public final class Share implements AutoCloseable {
        private long mine;
        private boolean closed;

        private Share() {}

        /** Takes more, if there is room. */
        public boolean take(long bytes) {
            return take(bytes, limit);
        }

        /** The same for events, which can wait: they leave half of the room to requests. */
        public boolean takeForEvent(long bytes) {
            return take(bytes, limit / 2);
        }

        private synchronized boolean take(long bytes, long most) {
            if (!closed && taken.addAndGet(bytes) > most) {
                taken.addAndGet(-bytes);
                return false;
            }
            mine += closed ? 0 : bytes;
            return true;
        }

        /** Counts what is there already, or with a negative number what is there no more. */
        public synchronized void add(long bytes) {
            if (!closed) {
                mine += bytes;
                taken.addAndGet(bytes);
            }
        }

        public synchronized long bytes() {
            return mine;
        }

        /** Gives all of it back, and may take again. */
        public synchronized void clear() {
            taken.addAndGet(-mine);
            mine = 0;
        }

        @Override
        public synchronized void close() {
            clear();
            closed = true;
        }
    }
}
