package io.reactorraft.client.internal.calls;

import java.time.Duration;

/**
 * Limits the bytes of writes that are in flight. A heartbeat follows them in the connection, so the window holds what
 * the servers answer within {@link #MAX_DELAY}. One thread at a time.
 */
final class UploadWindow {

    static final long MIN_BYTES = 128 << 10;
    static final Duration MAX_DELAY = Duration.ofMillis(250);

    private static final Duration FORGOTTEN_AFTER = Duration.ofSeconds(1);

    private final long maxBytes;
    private long bytes = MIN_BYTES;
    private long measuredNanos;

    UploadWindow(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** The link may have changed since it was last measured. */
    long bytes(long nowNanos) {
        if (nowNanos - measuredNanos > FORGOTTEN_AFTER.toNanos()) {
            bytes = MIN_BYTES;
        }
        return bytes;
    }

    /** A write has ended while others waited for room. */
    void measure(int written, long beganNanos, long nowNanos) {
        long change = nowNanos - beganNanos <= MAX_DELAY.toNanos() ? written : -written;
        bytes = Math.max(MIN_BYTES, Math.min(maxBytes, bytes(nowNanos) + change));
        measuredNanos = nowNanos;
    }
}
