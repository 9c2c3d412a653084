package io.reactorraft.rsocket.internal.frames;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.rsocket.frame.FrameHeaderCodec;
import io.rsocket.frame.FrameType;
import io.rsocket.frame.KeepAliveFrameCodec;
import io.rsocket.frame.SetupFrameCodec;
import java.time.Duration;

/**
 * Closes a connection whose peer has been silent for too long. RSocket's own check uses the wall clock, so setting the clock a minute ahead
 * would close every connection. This class uses the monotonic clock.
 *
 * <p>The interval and timeout are sent in the SETUP frame, and apply to both sides. RSocket itself gets a timeout of several weeks, but
 * still responds to the peer's KEEPALIVE frames. This class runs on the connection's event loop.
 */
public final class KeepAlive {

    /** The longest timeout that RSocket supports, about 24 days. */
    public static final Duration NEVER = Duration.ofMillis(Integer.MAX_VALUE);

    private static final int INTERVAL_OFFSET = FrameHeaderCodec.size() + Integer.BYTES;
    private static final int TIMEOUT_OFFSET = INTERVAL_OFFSET + Integer.BYTES;

    private final FrameConnection connection;
    private final Duration interval;
    private final Duration timeout;
    private boolean watching;
    private boolean begun;
    private long heardNanos;

    /** Creates the keepalive of an inbound connection, which takes its settings from the SETUP frame. */
    public KeepAlive(FrameConnection connection) {
        this(connection, NEVER, NEVER);
    }

    /** Creates the keepalive of an outbound connection. */
    public KeepAlive(FrameConnection connection, Duration interval, Duration timeout) {
        this.connection = connection;
        this.interval = interval;
        this.timeout = timeout;
    }

    /** Called before a frame of stream 0 is sent. Writes the real settings into the SETUP frame. */
    void sending(ByteBuf frame) {
        if (isSetup(frame)) {
            put(frame, interval, timeout);
            watch(interval, timeout);
        }
    }

    /** Called before RSocket reads a frame. Every frame resets the timeout. */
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
        if (!watching) { // RSocket handles a second SETUP frame
            watching = true;
            heardNanos = System.nanoTime();
            connection.repeat(() -> checkSilence(longest), every);
        }
    }

    private void checkSilence(Duration longest) {
        if (!begun) { // the first check runs immediately, possibly before the SETUP frame is sent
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

    /** Whether the interval is between 100 ms and 1 min, and the timeout is between 2 and 100 intervals. */
    public static boolean acceptable(long intervalMillis, long timeoutMillis) {
        return intervalMillis >= 100
                && intervalMillis <= 60_000
                && timeoutMillis >= 2 * intervalMillis
                && timeoutMillis <= 100 * intervalMillis;
    }
}
