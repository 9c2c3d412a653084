package io.reactorraft.rsocket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import io.netty.handler.ssl.SslHandler;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Function;
import javax.net.ssl.SSLHandshakeException;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Stands behind TLS, and lets no byte pass in either direction until the peer's certificate has proved trusted. Then it leaves the
 * pipeline. Otherwise it closes the connection.
 *
 * <p>A trust manager cannot do this. The certificate of an instance that has just started must first be looked up in the store, and a trust
 * manager would block the event loop meanwhile. It is also not asked when a session is resumed.
 *
 * <p>Runs on the connection's event loop.
 */
final class TrustGate extends ChannelDuplexHandler {
    /** A member sends only its introduction before it gets an answer. */
    static final int MAX_HELD_BYTES = 256 << 10;

    private final SslHandler tls;
    private final Function<byte[], Mono<Boolean>> isTrusted;
    private final Queue<ByteBuf> received = new ArrayDeque<>();
    private final Disposable.Swap check = Disposables.swap();
    private int receivedBytes;

    @SuppressWarnings("NullAway.Init") // Netty adds the handler before it calls anything else
    private PendingWriteQueue unsent;

    TrustGate(SslHandler tls, Function<byte[], Mono<Boolean>> isTrusted) {
        this.tls = tls;
        this.isTrusted = isTrusted;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        unsent = new PendingWriteQueue(context);
        var _ = tls.handshakeFuture().addListener(handshake -> {
            if (handshake.isSuccess()) {
                judge(context);
            }
        });
    }

    private void judge(ChannelHandlerContext context) {
        check.update(Mono.fromCallable(
                        () -> tls.engine().getSession().getPeerCertificates()[0].getEncoded())
                .flatMap(isTrusted)
                .onErrorReturn(false)
                .publishOn(Schedulers.fromExecutor(context.executor()))
                .onErrorComplete() // the event loop has stopped
                .subscribe(isListed -> {
                    if (isListed) {
                        open(context);
                    } else {
                        refuse(context, "the group's store does not list its certificate");
                    }
                }));
    }

    private void open(ChannelHandlerContext context) {
        while (!received.isEmpty()) {
            context.fireChannelRead(received.remove());
        }
        var _ = unsent.removeAndWriteAll(); // including the answers to what was received
        context.flush();
        if (!context.isRemoved()) {
            context.pipeline().remove(this);
        }
        context.fireChannelReadComplete();
    }

    private void refuse(ChannelHandlerContext context, String why) {
        check.dispose();
        context.fireExceptionCaught(new SSLHandshakeException(why));
        var _ = context.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (receivedBytes + bytes.readableBytes() > MAX_HELD_BYTES) {
            bytes.release();
            refuse(context, "it sends more than " + MAX_HELD_BYTES + " bytes before its certificate is accepted");
        } else {
            receivedBytes += bytes.readableBytes();
            received.add(bytes);
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        unsent.add(message, promise);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        check.dispose();
        while (!received.isEmpty()) {
            received.remove().release();
        }
        if (!unsent.isEmpty()) {
            unsent.removeAndFailAll(new ClosedChannelException());
        }
    }
}
