package io.reactorraft.rsocket.internal.network;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;

/**
 * Reserves the last file descriptors of the process for the Raft log, by rejecting connections when few are free. Thread-safe.
 *
 * <p>Counting descriptors is slow if many are open, so they are counted at most ten times a second.
 */
public final class FileHandles {

    /** The number of descriptors that a node needs for its next log segment, its snapshots, and its outbound connections. */
    public static final int RESERVED = 32;

    private static final long COUNT_EVERY_NANOS = 100_000_000;

    private final LongSupplier free;
    private final LongSupplier nanoClock;
    private long room;
    private long countedNanos;

    public FileHandles() {
        this(FileHandles::countFree, System::nanoTime);
    }

    FileHandles(LongSupplier free, LongSupplier nanoClock) {
        this.free = free;
        this.nanoClock = nanoClock;
        countedNanos = nanoClock.getAsLong() - COUNT_EVERY_NANOS;
    }

    /** Whether enough descriptors are free to keep a connection that was just accepted. */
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
            return most < 0 ? Long.MAX_VALUE : most - system.getOpenFileDescriptorCount(); // negative means unlimited
        } catch (LinkageError cutDown) { // the module jdk.management is missing
            return Long.MAX_VALUE;
        } catch (InternalError uncountable) { // counting needs a free descriptor too
            return 0;
        }
    }
}
