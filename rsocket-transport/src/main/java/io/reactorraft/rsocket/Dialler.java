package io.reactorraft.rsocket;

import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.SslHandler;
import io.reactorraft.proto.Hello;
import io.reactorraft.proto.HelloReply;
import io.reactorraft.rsocket.internal.frames.ExplainedSocket;
import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.rsocket.internal.frames.FrameGuard;
import io.reactorraft.rsocket.internal.frames.HostilePeerException;
import io.reactorraft.rsocket.internal.frames.KeepAlive;
import io.reactorraft.rsocket.internal.frames.LateErrors;
import io.reactorraft.rsocket.internal.frames.Purpose;
import io.reactorraft.rsocket.internal.frames.QuietlyClosing;
import io.reactorraft.rsocket.internal.frames.RequestQueue;
import io.reactorraft.rsocket.internal.frames.RequestRoute;
import io.reactorraft.rsocket.internal.network.Linkage;
import io.reactorraft.rsocket.internal.network.Loops;
import io.reactorraft.rsocket.internal.tls.TlsFailure;
import io.reactorraft.spi.DialRefusedException;
import io.reactorraft.spi.internal.HostPort;
import io.rsocket.RSocket;
import io.rsocket.core.RSocketConnector;
import io.rsocket.exceptions.SetupException;
import io.rsocket.transport.ClientTransport;
import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;
import reactor.netty.tcp.TcpClient;

/** Connects to a member and performs the handshake within a timeout. A failure has a one-line message with the reason. */
final class Dialler {

    /** Larger payloads are split into fragments of this size. */
    static final int FRAGMENT_BYTES = 64 << 10;

    /**
     * The keepalive interval on a connection that a {@link Prober} already monitors. Only the accepting member relies on these keepalives,
     * to close the connection of a vanished caller after 60 to 80 s. That cleanup is not urgent.
     */
    private static final Duration PROBED_INTERVAL = Duration.ofSeconds(20);

    private static final Duration PROBED_TIMEOUT = PROBED_INTERVAL.multipliedBy(3);

    private static final Pattern NOT_REFUSED =
            Pattern.compile("(?i)timed out|reset|unreachable|cannot assign|permi(ssion|tted)|too many open files");

    /** Matches errors that are reported as TLS failures, although the peer has only timed out or closed the connection. */
    private static final Pattern TLS_UNANSWERED = Pattern.compile("(?i)timed out|closed|closing");

    private final RSocketTransportConfig config;
    private final Loops loops;
    private final Handshake handshake;
    private final @Nullable Tls tls;

    Dialler(RSocketTransportConfig config, Loops loops, Handshake handshake, @Nullable Tls tls) {
        this.config = config;
        this.loops = loops;
        this.handshake = handshake;
        this.tls = tls;
    }

    /**
     * Opens a new connection for each subscription. Signals on the connection's event loop, or on the transport's control loop after a
     * timeout.
     *
     * @param addressee the id of the expected member, or empty to accept any member
     * @param groupId the group that needs the connection, or null for all groups
     */
    Mono<OutboundSession> dial(String address, String addressee, Purpose purpose, @Nullable String groupId) {
        return Linkage.defer(() -> {
            HostPort target = HostPort.split(address);
            TcpClient client = loops.clientFor(purpose).host(target.host()).port(target.port());
            Mono<OutboundSession> plain = connected(client.connect(), address, purpose)
                    .flatMap(connection -> introduced(connection, address, addressee, purpose, groupId));
            Tls guard = tls;
            if (guard == null) {
                return plain;
            }
            AtomicReference<SslHandler> handler = new AtomicReference<>();
            Mono<? extends Connection> secured = guard.ready()
                    .then(client.doOnChannelInit((observer, channel, remote) -> {
                                guard.guardDialled(channel, target);
                                handler.set(channel.pipeline().get(SslHandler.class));
                            })
                            .connect());
            return connected(secured, address, purpose)
                    .flatMap(connection -> introduced(connection, address, addressee, purpose, groupId)
                            .onErrorMap(DialException.class, error -> afterTls(error, handler.get(), address))
                            .onErrorResume(
                                    error -> guard.acceptsPlainText() && error instanceof DialException,
                                    error -> plain));
        });
    }

    /**
     * Uses the result of the TLS handshake to explain why a connection was closed. Newer RSocket versions drop the cause, and a member that
     * rejects the names in our certificate sends no reason.
     */
    private static DialException afterTls(DialException error, @Nullable SslHandler handler, String address) {
        if (!error.isNobodyThere() || handler == null) {
            return error;
        }
        HostilePeerException why;
        if (handler.handshakeFuture().isSuccess()) {
            why = new HostilePeerException(
                    HostilePeerException.Kind.SETUP,
                    "it closed the connection after the TLS handshake. If it refuses our certificate, its log says why");
        } else if (handler.handshakeFuture().cause() instanceof SSLException failed) {
            why = new HostilePeerException(
                    HostilePeerException.Kind.TLS, "failed at TLS: " + TlsFailure.reason(failed));
        } else {
            return error;
        }
        return new DialException("cannot reach " + address + ": " + why.getMessage(), why, true);
    }

    private Mono<FrameConnection> connected(Mono<? extends Connection> connected, String address, Purpose purpose) {
        return connected
                .timeout(config.connectTimeout(), loops.scheduler())
                .onErrorMap(error -> failure(error, address, isRefused(error)))
                .map(established ->
                        new FrameConnection(established, FrameGuard.ofDialled(), mine -> keepAlive(mine, purpose)));
    }

    private Mono<OutboundSession> introduced(
            FrameConnection connection, String address, String addressee, Purpose purpose, @Nullable String groupId) {
        Hello hello = handshake.hello(addressee, groupId, null);
        return RSocketConnector.create()
                .setupPayload(purpose.setup(hello))
                .keepAlive(KeepAlive.NEVER, KeepAlive.NEVER) // replaced by our KeepAlive class
                .fragment(FRAGMENT_BYTES)
                .maxInboundPayloadSize(maxPayloadBytes(config))
                .connect(new Established(connection))
                .map(socket -> new ExplainedSocket(socket, connection))
                .flatMap(socket -> askForVerdict(socket, null)
                        .map(reply -> {
                            checkCertificate(
                                    connection, reply.getHello().getSelf().getId(), address);
                            // The certificate is checked first, so only an authenticated peer can reject us.
                            Handshake.Result welcome = handshake.accept(reply, hello, address, false);
                            RequestQueue requests = new RequestQueue(
                                    connection, address, config.maxConcurrentRequests(), config.maxQueuedBytes());
                            return new OutboundSession(connection, socket, welcome, address, requests);
                        })
                        .flatMap(session -> handshake.isToBeGreetedAgain(session.handshake())
                                ? greet(session, addressee, groupId, false).map(session::withHandshake)
                                : Mono.just(session)))
                .timeout(config.handshakeTimeout(), loops.scheduler())
                .onErrorMap(error -> failure(error, address, isClosed(error)))
                .doOnError(error -> connection.dispose())
                .doOnCancel(connection::dispose)
                .contextWrite(LateErrors::ignored); // cancelling closes the connection and fails the handshake
    }

    /**
     * Repeats the handshake on an open connection, after groups have started, stopped or changed whether they accept the peer.
     *
     * @param isEstablished whether the connection is already in use. If so, it stays open while a group cannot decide yet
     */
    Mono<Handshake.Result> greet(
            OutboundSession session, String addressee, @Nullable String groupId, boolean isEstablished) {
        return Mono.defer(() -> {
            Hello hello = handshake.hello(addressee, groupId, session.answerer());
            return askForVerdict(session.socket(), hello)
                    .map(reply -> handshake.accept(reply, hello, session.address(), isEstablished))
                    .timeout(config.handshakeTimeout(), loops.scheduler());
        });
    }

    private KeepAlive keepAlive(FrameConnection connection, Purpose purpose) {
        return purpose == Purpose.MESSAGES
                ? new KeepAlive(connection, PROBED_INTERVAL, PROBED_TIMEOUT)
                : new KeepAlive(connection, config.unprobedInterval(), config.unprobedTimeout());
    }

    /** Requires the peer's certificate to name its member id, the cluster's DNS name, or the host that was dialled. */
    private void checkCertificate(FrameConnection connection, String id, String address) {
        if (tls != null && !tls.proves(connection, id, List.of(address))) {
            throw new HostilePeerException(
                    HostilePeerException.Kind.SETUP,
                    "its certificate names neither '" + id + "' nor this host, but " + Tls.namesOf(connection));
        }
    }

    /** Asks whether the peer accepts this member. If {@code again} is null, the peer checks the identity sent in the SETUP frame. */
    private static Mono<HelloReply> askForVerdict(RSocket socket, @Nullable Hello again) {
        ByteBuffer body = again == null ? ByteBuffer.allocate(0) : ByteBuffer.wrap(again.toByteArray());
        return socket.requestResponse(RequestRoute.HELLO.payload(body))
                .flatMap(payload -> Mono.fromCallable(() -> HelloReply.parseFrom(payload.getData())))
                .switchIfEmpty(Mono.error(
                        () -> new IllegalStateException("the peer answered the handshake without a verdict")))
                .contextWrite(LateErrors::ignored);
    }

    /** The largest payload: the largest message, plus space for its route or length prefix. */
    static int maxPayloadBytes(RSocketTransportConfig config) {
        return config.maxMessageBytes() + FRAGMENT_BYTES;
    }

    private static Throwable failure(Throwable error, String address, boolean nobody) {
        if (error instanceof Handshake.RefusedException || error instanceof DialException) {
            return error;
        }
        return new DialException("cannot reach " + address + ": " + reason(error), error, nobody);
    }

    private static String reason(Throwable error) {
        return switch (error) {
            case TimeoutException _, ConnectTimeoutException _ -> "no answer in time";
            case ConnectException _ when isRefused(error) -> "connection refused";
            case UnknownHostException _ -> "unknown host";
            default -> rootReason(error);
        };
    }

    private static String rootReason(Throwable error) {
        // Netty only reports that it could not create a channel. The root cause says why, e.g. too many open files.
        Throwable root = error;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root.getMessage() == null ? root.getClass().getSimpleName() : root.getMessage();
    }

    /**
     * Whether the error means "connection refused". Some systems use the same exception type for other failures, and the message may be
     * localised. So the known other failures are excluded by their messages.
     */
    private static boolean isRefused(Throwable error) {
        return error instanceof ConnectException
                && !(error instanceof ConnectTimeoutException)
                && !NOT_REFUSED.matcher(String.valueOf(error.getMessage())).find();
    }

    /** Whether the connection closed before the handshake response, because a proxy has no backend or the peer has just exited. */
    private static boolean isClosed(Throwable error) {
        return error instanceof IOException && !(error instanceof SSLException);
    }

    private record Established(FrameConnection connection) implements ClientTransport {

        @Override
        public Mono<io.rsocket.DuplexConnection> connect() {
            return Mono.just(new QuietlyClosing(connection));
        }

        @Override
        public int maxFrameLength() {
            return FrameConnection.MAX_FRAME_BYTES;
        }
    }

    /** The connection or its handshake failed. */
    static final class DialException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final boolean nobody;

        DialException(String message, Throwable cause, boolean nobody) {
            super(message, cause, false, false);
            this.nobody = nobody;
        }

        /** Whether the connection was refused or closed before the handshake response. Otherwise the peer may still be running. */
        boolean isNobodyThere() {
            return nobody;
        }

        /** Returns whether the connection or the handshake was rejected, or null if the failure shows no rejection. */
        DialRefusedException.@Nullable Kind refused() {
            Throwable cause = Objects.requireNonNull(getCause());
            if (isRefused(cause)) {
                return DialRefusedException.Kind.CONNECTION;
            }
            boolean isOfHandshake = cause instanceof HostilePeerException hostile
                    ? hostile.kind() == HostilePeerException.Kind.SETUP
                            || (hostile.kind() == HostilePeerException.Kind.TLS
                                    && !TLS_UNANSWERED.matcher(reason(cause)).find())
                    : cause instanceof SetupException;
            return isOfHandshake ? DialRefusedException.Kind.HANDSHAKE : null;
        }

        /** If nothing was rejected: whether the connection was established, but was then closed or delivered unreadable data. */
        boolean isBrokenOff() {
            return nobody || getCause() instanceof HostilePeerException;
        }
    }
}
