package io.reactorraft.rsocket;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.reactorraft.rsocket.internal.frames.Purpose;
import io.reactorraft.spi.internal.HostPort;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import reactor.core.publisher.Mono;

/**
 * Detects that only one of two members uses TLS. The peer then just closes the connection, which looks like a proxy without a backend. So
 * this class connects again in the opposite mode, without identifying this member, and inspects the first bytes of the response.
 */
final class TlsMismatch {

    /** An RSocket CANCEL frame for stream 1. A plain-text member responds with an error, because the first frame must be SETUP. */
    private static final String PLAIN_FRAME = "000006" + "00000001" + "2400";

    /** Matches an RSocket ERROR frame of any length on stream 0. */
    private static final String PLAIN_ANSWER = ".{6}000000002c.*";

    /** Matches a TLS alert record or handshake record. */
    private static final String TLS_ANSWER = "1[56]03.*";

    private static final int TELLING_BYTES = 8;

    private TlsMismatch() {}

    /** Emits a description of the mismatch, or completes empty if none is detected. Never fails. */
    static Mono<String> at(String address, Wiring wiring) {
        boolean usesTls = wiring.tls() != null;
        Mono<byte[]> opening = usesTls
                ? Mono.just(HexFormat.of().parseHex(PLAIN_FRAME))
                : Mono.fromCallable(TlsMismatch::clientHello).subscribeOn(RaftSchedulers.blocking());
        return opening.flatMap(bytes -> answerTo(bytes, HostPort.split(address), wiring))
                .filter(answer -> answer.matches(usesTls ? PLAIN_ANSWER : TLS_ANSWER))
                .map(answer ->
                        usesTls ? "it does not use TLS, and this member does" : "it uses TLS, and this member does not")
                .onErrorComplete()
                .timeout(
                        wiring.config().connectTimeout(),
                        Mono.empty(),
                        wiring.loops().scheduler())
                .onErrorComplete(); // the event loops have stopped
    }

    private static Mono<String> answerTo(byte[] opening, HostPort target, Wiring wiring) {
        return wiring.loops()
                .clientFor(Purpose.REQUESTS)
                .host(target.host())
                .port(target.port())
                .connect()
                .flatMap(connection -> {
                    connection
                            .channel()
                            .writeAndFlush(Unpooled.wrappedBuffer(opening))
                            .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
                    return connection
                            .inbound()
                            .receive()
                            .map(bytes -> ByteBufUtil.hexDump(
                                    bytes, bytes.readerIndex(), Math.min(TELLING_BYTES, bytes.readableBytes())))
                            .onErrorComplete()
                            .scan("", String::concat)
                            .takeUntil(answer -> answer.length() >= 2 * TELLING_BYTES)
                            .last()
                            .doFinally(signal -> connection.dispose());
                });
    }

    private static byte[] clientHello() throws GeneralSecurityException, SSLException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[0], new TrustManager[0], null);
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);
        byte[] bytes = new byte[hello.flip().remaining()];
        hello.get(bytes);
        return bytes;
    }
}
