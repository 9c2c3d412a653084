package io.reactorraft.client.internal.connection;

import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.resolver.NoopAddressResolverGroup;
import io.reactorraft.coordination.RemoteCoordination;
import io.reactorraft.rsocket.internal.tls.CertificateNames;
import io.reactorraft.spi.internal.HostPort;
import io.reactorraft.spi.internal.RaftSchedulers;
import io.rsocket.DuplexConnection;
import io.rsocket.core.RSocketConnector;
import io.rsocket.metadata.WellKnownMimeType;
import io.rsocket.transport.netty.RSocketLengthCodec;
import io.rsocket.transport.netty.TcpDuplexConnection;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.netty.resources.LoopResources;
import reactor.netty.tcp.TcpClient;

/** Makes real connections, over TCP and TLS. */
public final class Dialler implements Network {
    /** The largest answer: a value of 1 MiB as base64, or the list of all instances, with room to spare. */
    static final int MAX_ANSWER_BYTES = 16 << 20;

    private static final int MAX_THREADS = 4;

    /** Less than {@code ServerSelector.GREETING_TIMEOUT}, so that the error names the handshake. */
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(8);

    /** Shared by all clients of the process. Not those of the application, whose load would delay heartbeats. */
    private static final LoopResources THREADS = LoopResources.create(
            "raft-client", Math.min(MAX_THREADS, Runtime.getRuntime().availableProcessors()), true);

    private final EventLoop eventLoop = THREADS.onServer(false).next();
    private final Scheduler loop = Schedulers.fromExecutorService(eventLoop);
    private final Scheduler callbacks = RemoteCoordination.callbacks(loop);
    private final Scheduler urgentCallbacks = RemoteCoordination.callbacks(loop);
    private final HostNames names = HostNames.ofThisMachine();
    private final Secrets secrets;
    private final Duration silence;

    public Dialler(Secrets secrets, Duration silence) {
        this.secrets = secrets;
        this.silence = silence;
    }

    @Override
    public Scheduler loop() {
        return loop;
    }

    @Override
    public Flux<InetSocketAddress> resolve(HostPort address) {
        return Mono.fromRunnable(this::loadNetty)
                .subscribeOn(RaftSchedulers.blocking())
                .thenMany(names.resolve(address));
    }

    @Override
    public Flux<InetSocketAddress> moved(HostPort address) {
        return names.moved(address);
    }

    @Override
    public Scheduler callbacks() {
        return callbacks;
    }

    @Override
    public Scheduler urgentCallbacks() {
        return urgentCallbacks;
    }

    /** Begins a handshake, and shows nothing of this client. */
    @Override
    public Mono<Void> requirePlainText(HostPort address, InetSocketAddress target) {
        return Mono.fromCallable(ClientTls.PemFiles.NONE::make)
                .subscribeOn(RaftSchedulers.blocking())
                .flatMap(tls -> tcp(target)
                        .flatMap(open -> secure(open.addHandlerLast(new DisconnectCause(true)), tls, address)
                                .doFinally(end -> open.dispose())))
                .timeout(silence, loop) // a port without TLS waits for the rest of a frame
                .thenReturn(true)
                .onErrorResume(error -> Mono.just(isAnswerInTls(error)))
                .flatMap(speaksTls -> speaksTls
                        ? Mono.error(
                                Failure.misconfigured("the server speaks TLS, and the client has TLS switched off"))
                        : Mono.empty());
    }

    private static boolean isAnswerInTls(Throwable error) {
        return error instanceof Failure || error.getCause() instanceof CertificateException;
    }

    /** The first use of Reactor Netty unpacks native libraries, which must not happen on the loop. */
    private void loadNetty() {
        var _ = THREADS.onChannelClass(SocketChannel.class, eventLoop);
    }

    @Override
    public Mono<Connection> connect(HostPort address, InetSocketAddress target) {
        RSocketConnector connector = RSocketConnector.create()
                .dataMimeType(WellKnownMimeType.APPLICATION_JSON.getString())
                .metadataMimeType(WellKnownMimeType.MESSAGE_RSOCKET_COMPOSITE_METADATA.getString())
                .maxInboundPayloadSize(MAX_ANSWER_BYTES)
                .keepAlive(KeepAlive.NEVER, KeepAlive.NEVER);
        DisconnectCause errors = new DisconnectCause(secrets.usesTls());
        return secrets.read()
                .then(connector.connect(() -> open(address, target, errors)))
                .map(socket -> new Connection(socket, address, secrets::token, errors::explain))
                .onErrorMap(Connection::failure)
                .contextWrite(Connection.QUIET);
    }

    private Mono<? extends reactor.netty.Connection> tcp(InetSocketAddress target) {
        return TcpClient.newConnection()
                .runOn(preferNative -> eventLoop, false)
                .resolver(NoopAddressResolverGroup.INSTANCE)
                .option(ChannelOption.TCP_NODELAY, true)
                .remoteAddress(() -> target)
                .connect();
    }

    private Mono<DuplexConnection> open(HostPort address, InetSocketAddress target, DisconnectCause errors) {
        SslContext tls = secrets.tls();
        return tcp(target)
                .doOnNext(open -> open.addHandlerLast(new KeepAlive(silence))
                        .addHandlerLast(errors)
                        .addHandlerLast(new RSocketLengthCodec()))
                .flatMap(open -> (tls == null ? Mono.<Void>empty() : secure(open, tls, address))
                        .then(Mono.<DuplexConnection>fromSupplier(() -> new TcpDuplexConnection(open)))
                        .doOnError(error -> open.dispose())
                        .doOnCancel(open::dispose));
    }

    /** Nothing is sent, and so no token, before the server's certificate is known to name the host. */
    private static Mono<Void> secure(reactor.netty.Connection open, SslContext tls, HostPort address) {
        SslHandler handler = tls.newHandler(open.channel().alloc(), address.host(), address.port());
        handler.setHandshakeTimeoutMillis(HANDSHAKE_TIMEOUT.toMillis());
        return Mono.create(done -> {
            handler.handshakeFuture().addListener(handshake -> {
                Throwable failure = handshake.isSuccess() ? wrongName(handler.engine(), address) : handshake.cause();
                if (failure == null) {
                    done.success();
                } else {
                    done.error(failure);
                }
            });
            open.channel().pipeline().addFirst(handler);
        });
    }

    /** Java lets a common name, or a wildcard within a name, stand for a host. RFC 9525 does not. */
    private static @Nullable Failure wrongName(SSLEngine engine, HostPort address) {
        try {
            CertificateNames names =
                    CertificateNames.of((X509Certificate) engine.getSession().getPeerCertificates()[0]);
            return names.coverHost(address.host())
                    ? null
                    : Failure.tls("its certificate is not for " + address.host() + ", but for " + names);
        } catch (SSLPeerUnverifiedException none) {
            return Failure.tls("it shows no certificate");
        }
    }

    @Override
    public void close() {
        secrets.close();
    }
}
