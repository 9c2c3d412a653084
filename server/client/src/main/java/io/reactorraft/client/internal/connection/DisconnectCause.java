package io.reactorraft.client.internal.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the reason why a connection broke, since RSocket only reports that it was closed. Also names the mistake if a port answers in
 * HTTP: RSocket would take those bytes for the length of a frame, and wait for the rest.
 */
final class DisconnectCause extends ChannelInboundHandlerAdapter {
    private static final int HTTP = 'H' << 8 | 'T';

    private final boolean usesTls;
    private volatile boolean seen;
    private volatile @Nullable Throwable first;

    DisconnectCause(boolean usesTls) {
        this.usesTls = usesTls;
    }

    /** The cause of an error that RSocket has reported, as far as the wire tells. On any thread. */
    Throwable explain(Throwable reported) {
        Throwable broken = first;
        if (broken instanceof Failure) {
            return broken;
        }
        if (!seen && !usesTls) {
            return Failure.unanswered();
        }
        return broken == null || reported instanceof Failure ? reported : broken;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable error) {
        if (first == null) {
            first = error;
        }
        var _ = context.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!seen && message instanceof ByteBuf bytes && isHttp(bytes)) {
            bytes.release();
            exceptionCaught(
                    context,
                    Failure.misconfigured("this port speaks HTTP: give the port of the server's --rsocket-listen"));
        } else {
            seen = true;
            context.fireChannelRead(message);
        }
    }

    private static boolean isHttp(ByteBuf bytes) {
        return bytes.readableBytes() >= Short.BYTES && bytes.getUnsignedShort(bytes.readerIndex()) == HTTP;
    }
}
