package io.reactorraft.server.store;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the memory that all clients together take, over all ports: requests that arrive, and answers and events that wait to be
 * read. Many clients that send or read slowly must not fill the heap. Safe on any thread.
 */
public final class ClientBytes {

    private static final long MAX_BYTES = 128L << 20;

    /** The lowest limit, which has room for a few of the largest events however small the heap is. */
    private static final long LEAST = 16L << 20;

    private static final int HEAP_TO_CLIENTS = 8;

    private final long limit;
    private final AtomicLong taken = new AtomicLong();
    private volatile boolean wanted;

    /** Creates a counter with this limit in bytes. */
    public ClientBytes(long limit) {
        this.limit = limit;
    }

    /** Creates a counter whose limit is an eighth of the heap, but between 16 and 128 MiB. */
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

    /** Whether watchers wait for memory, so that a client which holds much of it and does not read is in their way. */
    public boolean isWanted() {
        return wanted;
    }

    public void setWanted(boolean watchersWait) {
        wanted = watchersWait;
    }

    public boolean isFull() {
        return taken.get() > limit;
    }

    /**
     * Returns how much one of so many watches may reserve for a batch. A quarter of the limit goes to whoever comes first.
     * Another quarter is divided evenly, so that the batches of stalled watchers leave room for the other watchers.
     */
    long roomForBatch(int watches) {
        long quarter = limit / 4;
        return taken.get() < quarter ? quarter : quarter / Math.max(1, watches);
    }

    /** Opens a share for one request, connection or watch. The caller must close the share, also after a failure. */
    public Share share() {
        return new Share();
    }

    /** The bytes that one request, connection or watch has reserved. A closed share counts nothing. */
    public final class Share implements AutoCloseable {
        private long mine;
        private boolean closed;

        private Share() {}

        /** Reserves the bytes if there is room, and returns whether there was. */
        public boolean take(long bytes) {
            return take(bytes, limit);
        }

        /** Reserves bytes for an event. Events can wait, so they leave half of the limit to requests. */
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

        /** Counts bytes that are already allocated, regardless of the limit. A negative number releases bytes. */
        public synchronized void add(long bytes) {
            if (!closed) {
                mine += bytes;
                taken.addAndGet(bytes);
            }
        }

        public synchronized long bytes() {
            return mine;
        }

        /** Releases all bytes of this share, which stays usable. */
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
