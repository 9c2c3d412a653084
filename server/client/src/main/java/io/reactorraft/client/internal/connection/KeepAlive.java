package io.reactorraft.client.internal.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.rsocket.frame.FrameHeaderCodec;
import io.rsocket.frame.FrameLengthCodec;
import io.rsocket.frame.KeepAliveFrameCodec;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Sends keepalives from the connection's own thread, and fails a connection whose server is silent. RSocket would do that on {@code
 * Schedulers.parallel()}, which the application may block, and would take no other frame for a sign of life.
 */
final class KeepAlive extends ChannelDuplexHandler {

    /** What RSocket is told: 24 days. */
    static final Duration NEVER = Duration.ofMillis(Integer.MAX_VALUE);

    private static final int TICKS_IN_A_SILENCE = 3;

    /** The server counts keepalives alone, and they may follow a large value. It needs them only to free a dead connection. */
    private static final int SILENCES_OF_THE_SERVER = 5;

    /** In the SETUP frame, after its length, its header and the version. */
    private static final int INTERVAL_OFFSET =
            FrameLengthCodec.FRAME_LENGTH_SIZE + FrameHeaderCodec.size() + Integer.BYTES;

    private final int silenceMillis;
    private boolean isSetUp;
    private int silentTicks;

    KeepAlive(Duration silence) {
        this.silenceMillis = Math.toIntExact(silence.toMillis());
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (!isSetUp && message instanceof ByteBuf setup && setup.isReadable()) {
            isSetUp = true;
            int interval = silenceMillis / TICKS_IN_A_SILENCE;
            int at = setup.readerIndex() + INTERVAL_OFFSET;
            setup.setInt(at, interval).setInt(at + Integer.BYTES, silenceMillis * SILENCES_OF_THE_SERVER);
            Future<?> ticks = context.executor()
                    .scheduleWithFixedDelay(() -> tick(context), interval, interval, TimeUnit.MILLISECONDS);
            context.channel().closeFuture().addListener(closed -> ticks.cancel(false));
        }
        var _ = context.write(message, promise);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        silentTicks = 0;
        context.fireChannelRead(message);
    }

    /** Counts ticks, so that a pause of this process does not count against the server. */
    private void tick(ChannelHandlerContext context) {
        if (silentTicks++ >= TICKS_IN_A_SILENCE) {
            context.fireExceptionCaught(Failure.lost("the server was silent for " + silenceMillis + " ms"));
        } else {
            ByteBuf frame = KeepAliveFrameCodec.encode(context.alloc(), true, 0, Unpooled.EMPTY_BUFFER);
            var _ = context.writeAndFlush(FrameLengthCodec.encode(context.alloc(), frame.readableBytes(), frame));
        }
    }
}
