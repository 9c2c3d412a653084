package io.reactorraft.rsocket.internal.frames;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.rsocket.frame.FrameHeaderCodec;
import io.rsocket.frame.FrameType;
import io.rsocket.frame.KeepAliveFrameCodec;
import io.rsocket.frame.SetupFrameCodec;
import java.time.Duration;

/**
 * Ends a connection whose other side has been silent for too long. RSocket judges that by the wall clock, so a clock that is set a
 * minute ahead would end every connection at once; this class measures with a clock that nobody can set.
 *
 * <p>Interval and timeout travel in the SETUP frame and hold for both sides. RSocket itself is told to wait for weeks. It still
 * answers the other side's KEEPALIVE frames.
 *
 * <p>Belongs to the event loop of its connection.
 */
public final class KeepAlive {

    /** As long as RSocket can wait: 24 days. */
    public static final Duration NEVER = Duration.ofMillis(Integer.MAX_VALUE);

    private static final int INTERVAL_OFFSET = FrameHeaderCodec.size() + Integer.BYTES;
    private static final int TIMEOUT_OFFSET = INTERVAL_OFFSET + Integer.BYTES;

    private final FrameConnection connection;
    private final Duration interval;
    private final Duration timeout;
    private boolean watching;
    private boolean begun;
    private long heardNanos;

    /** On the side that was dialled: the SETUP frame says what holds. */
    public KeepAlive(FrameConnection connection) {
        this(connection, NEVER, NEVER);
    }

    /** On the side that dials. */
    public KeepAlive(FrameConnection connection, Duration interval, Duration timeout) {
        this.connection = connection;
        this.interval = interval;
        this.timeout = timeout;
    }

    /** Before a frame of stream 0 leaves. */
    void sending(ByteBuf frame) {
        if (isSetup(frame)) {
            put(frame, interval, timeout);
            watch(interval, timeout);
        }
    }

    /** Before RSocket reads a frame. Any frame is a sign of life. */
    void received(ByteBuf frame) {
        heardNanos = System.nanoTime();
        if (isSetup(frame)) {
            Duration askedInterval = Duration.ofMillis(SetupFrameCodec.keepAliveInterval(frame));
            Duration askedTimeout = Duration.ofMillis(SetupFrameCodec.keepAliveMaxLifetime(frame));
            put(frame, NEVER, NEVER);
            watch(askedInterval, askedTimeout);
        }
    }

    private static boolean isSetup(ByteBuf frame) {
        return FrameHeaderCodec.frameType(frame) == FrameType.SETUP;
    }

    private static void put(ByteBuf setup, Duration interval, Duration timeout) {
        setup.setInt(setup.readerIndex() + INTERVAL_OFFSET, Math.toIntExact(interval.toMillis()));
        setup.setInt(setup.readerIndex() + TIMEOUT_OFFSET, Math.toIntExact(timeout.toMillis()));
    }

    private void watch(Duration every, Duration longest) {
        if (!watching) { // a second SETUP frame is RSocket's to refuse
            watching = true;
            heardNanos = System.nanoTime();
            connection.repeat(() -> checkSilence(longest), every);
        }
    }

    private void checkSilence(Duration longest) {
        if (!begun) { // the first check comes at once, perhaps before the SETUP frame has left
            begun = true;
            return;
        }
        Duration silence = Duration.ofNanos(System.nanoTime() - heardNanos);
        if (silence.compareTo(longest) >= 0) {
            connection.fail(new IllegalStateException("no sign of life for " + silence.toMillis() + " ms"));
        } else {
            connection.sendFrame(0, KeepAliveFrameCodec.encode(connection.alloc(), true, 0, Unpooled.EMPTY_BUFFER));
        }
    }

    /** Whether a keepalive is neither a burden nor useless: every 100 ms to 1 min, dead after 2 to 100 such times. */
    public static boolean acceptable(long intervalMillis, long timeoutMillis) {
        return intervalMillis >= 100
                && intervalMillis <= 60_000
                && timeoutMillis >= 2 * intervalMillis
                && timeoutMillis <= 100 * intervalMillis;
    }
}
