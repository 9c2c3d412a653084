package io.reactorraft.wal;

import org.jspecify.annotations.Nullable;

/**
 * Triggers the pending {@link InternalError} for an unreadable mapped page. The JVM does not throw that error at the access, but at the
 * thread's next call into the JVM runtime. That could be in a subscriber's code, or where nothing catches the error.
 */
final class LateFault {

    /** Holds the array that {@link #raise} allocates. Volatile, so that the JIT compiler cannot eliminate the allocation. */
    @SuppressWarnings("UnusedVariable")
    private static volatile @Nullable Object made;

    private LateFault() {}

    /** Throws this thread's pending error, if any. Allocating an empty two-dimensional array always calls into the JVM runtime. */
    static void raise() {
        made = new byte[0][0];
    }
}
