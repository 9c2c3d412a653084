package io.reactorraft.internal.context;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Bytes that all groups of a host may hold together.
 *
 * <p>A group may hold as many bytes as are still free. So one group gets half of the budget, and {@code n} busy groups get an {@code n +
 * 1}th each. Groups that are stuck always leave room for the others. This is the dynamic threshold that Choudhury and Hahne gave for the
 * buffers of a packet switch. Any thread.
 */
public final class SharedBudget {
    private final long limit;
    private final AtomicLong used = new AtomicLong();

    public SharedBudget(long limit) {
        this.limit = limit;
    }

    public long limit() {
        return limit;
    }

    /** Opens the account of one more group. */
    public Account account() {
        return new Account();
    }

    /** One group's share of the budget. */
    public final class Account {
        private long held;
        private boolean closed;

        /** Takes the bytes, or answers false. */
        public synchronized boolean reserve(long bytes) {
            if (closed) {
                return true; // the node has ended, and refuses the work with that reason
            }
            long freeBefore = limit - used.getAndAdd(bytes);
            if (held + bytes > freeBefore
                    && freeBefore < limit) { // a leader may send more at once than the whole budget
                used.addAndGet(-bytes);
                return false;
            }
            held += bytes;
            return true;
        }

        /** Bytes that the group could still take, in any number of steps. It may be negative. */
        public synchronized long room() {
            return (limit - used.get() - held) / 2;
        }

        public synchronized void release(long bytes) {
            if (!closed) {
                held -= bytes;
                used.addAndGet(-bytes);
            }
        }

        /** Gives back whatever the group still holds. */
        public synchronized void close() {
            release(held);
            closed = true;
        }

        /** The limit of the whole budget. */
        public long limit() {
            return limit;
        }
    }
}
