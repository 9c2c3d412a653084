package io.reactorraft.rsocket.internal.network;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;

/**
 * Keeps the last file handles of the process for its log: a connection is only taken while more than those are free. Thread-safe.
 *
 * <p>Counting them takes a moment in a process that has many, so they are counted ten times a second at most.
 */
public final class FileHandles {

    /** What a node needs for its next segment, its snapshots, and connections of its own. */
    public static final int RESERVED = 32;

    private static final long COUNT_EVERY_NANOS = 100_000_000;

    private final LongSupplier free;
    private final LongSupplier nanoClock;
    private long room;
    private long countedNanos;

    /** Of this process. */
    public FileHandles() {
        this(FileHandles::countFree, System::nanoTime);
    }

    FileHandles(LongSupplier free, LongSupplier nanoClock) {
        this.free = free;
        this.nanoClock = nanoClock;
        countedNanos = nanoClock.getAsLong() - COUNT_EVERY_NANOS;
    }

    /** Whether a connection that was just accepted may stay. */
    public synchronized boolean haveRoom() {
        long now = nanoClock.getAsLong();
        if (now - countedNanos >= COUNT_EVERY_NANOS) {
            countedNanos = now;
            room = free.getAsLong() - RESERVED;
        }
        return room-- > 0;
    }

    private static long countFree() {
        try {
            if (!(ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system)) {
                return Long.MAX_VALUE;
            }
            long most = system.getMaxFileDescriptorCount();
            return most < 0 ? Long.MAX_VALUE : most - system.getOpenFileDescriptorCount(); // below 0: without limit
        } catch (LinkageError cutDown) { // this Java lacks the module jdk.management
            return Long.MAX_VALUE;
        } catch (InternalError uncountable) { // counting takes a handle, too
            return 0;
        }
    }
}
