package io.reactorraft.client.internal.keys;

import io.reactorraft.client.internal.connection.Failure;
import java.util.NavigableSet;
import java.util.TreeSet;

/** A writer that the servers know, and the numbers of its writes that are not settled. Thread-safe. */
final class Writer {
    private final long id;
    private final long window;
    private final NavigableSet<Long> open = new TreeSet<>();
    private long last;

    /** @param window how far a number may be above {@link #settled} */
    Writer(long id, long window) {
        this.id = id;
        this.window = window;
    }

    long id() {
        return id;
    }

    /** The next number. Throws a transient {@link Failure} while one old write keeps the window full. */
    synchronized long take() {
        if (last - settled() >= window) {
            throw Failure.busy(
                    "an earlier write of this client is not answered yet, and " + window + " have followed it");
        }
        open.add(++last);
        return last;
    }

    /** The write is answered or given up, and is never sent again. */
    synchronized void settle(long number) {
        open.remove(number);
    }

    /** All numbers up to this one are settled. */
    synchronized long settled() {
        return open.isEmpty() ? last : open.first() - 1;
    }
}
