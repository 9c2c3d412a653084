package io.reactorraft.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the reason why a connection broke, since RSocket only reports that it was closed. Also names the mistake if a port answers in HTTP
 * or TLS: RSocket would take those bytes for the length of a frame, and wait for the rest.
 */
final class WireErrors extends ChannelInboundHandlerAdapter {
    private static final int HTTP = 'H' << 8 | 'T';
    private static final int TLS_ALERT = 0x15_03;

    private boolean seen;
    private volatile @Nullable Throwable first;

    /** Null: nothing has failed on the wire. On any thread. */
    @Nullable
    Throwable first() {
        return first;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable error) {
        if (first == null) {
            first = error;
        }
        var unused = context.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!seen && message instanceof ByteBuf bytes && bytes.readableBytes() >= Short.BYTES) {
            String mistake = mistake(bytes.getUnsignedShort(bytes.readerIndex()));
            if (mistake != null) {
                bytes.release();
                exceptionCaught(context, Failure.misconfigured(mistake));
                return;
            }
        }
        seen = true;
        context.fireChannelRead(message);
    }

    private static @Nullable String mistake(int twoBytes) {
        return switch (twoBytes) {
            case HTTP -> "this port speaks HTTP: give the port of the server's --rsocket-listen";
            case TLS_ALERT -> "this port speaks TLS, and the client has TLS switched off";
            default -> null;
        };
    }
}
