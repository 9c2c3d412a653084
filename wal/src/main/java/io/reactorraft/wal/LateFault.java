package io.reactorraft.wal;

import org.jspecify.annotations.Nullable;

/**
 * The {@link InternalError} for a mapped page that cannot be read. The JVM does not throw it at the access, but when the thread next calls
 * into the JVM's runtime. That may be in a subscriber's code, or where nothing catches it.
 */
final class LateFault {

    /** Volatile, so that no compiler leaves the call out. */
    @SuppressWarnings("UnusedVariable")
    private static volatile @Nullable Object made;

    private LateFault() {}

    /** Throws the error now, if one waits for this thread. No compiler inlines an array of arrays whose outer length is 0. */
    static void raise() {
        made = new byte[0][0];
    }
}
