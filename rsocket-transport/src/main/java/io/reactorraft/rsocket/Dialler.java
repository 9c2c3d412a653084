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
import io.reactorraft.spi.DialRefusedException;
import io.reactorraft.spi.HostPort;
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

/** Connects to a member and gets through the handshake, in bounded time, or says in one line why not. */
final class Dialler {

    /** Payloads travel in fragments of this size. */
    static final int FRAGMENT_BYTES = 64 << 10;

    /**
     * How often a connection with a {@link Prober} asks for a sign of life beside that. Only the member that was dialled needs it:
     * it gives up a dialler that vanished after 60 to 80 s, and nothing waits for that.
     */
    private static final Duration PROBED_INTERVAL = Duration.ofSeconds(20);

    private static final Duration PROBED_TIMEOUT = PROBED_INTERVAL.multipliedBy(3);

    private static final Pattern NOT_REFUSED =
            Pattern.compile("(?i)timed out|reset|unreachable|cannot assign|permi(ssion|tted)|too many open files");

    /** TLS reports these as its own failures, although the other side has said nothing. */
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
     * Cold: each subscription dials. Signals on the connection's event loop, or the control loop on a timeout.
     *
     * @param addressee the id of the member that is meant; empty: whoever answers
     * @param groupId the group that it is for; null: all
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
                                    error -> config.plainTextPeers() && error instanceof DialException,
                                    error -> plain));
        });
    }

    /**
     * Asks TLS itself why a connection was closed. Later versions of RSocket drop the cause, and a member that does not accept the names of
     * our certificate gives none.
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
                .keepAlive(KeepAlive.NEVER, KeepAlive.NEVER) // ours takes its place
                .fragment(FRAGMENT_BYTES)
                .maxInboundPayloadSize(maxPayloadBytes(config))
                .connect(new Established(connection))
                .map(socket -> new ExplainedSocket(socket, connection))
                .flatMap(socket -> askForVerdict(socket, null)
                        .map(reply -> {
                            checkCertificate(
                                    connection, reply.getHello().getSelf().getId(), address);
                            // A refusal counts only from whom we know.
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
                .contextWrite(LateErrors::ignored); // a cancel closes the connection, which fails the handshake
    }

    /**
     * Introduces us again on a connection that stands, since groups have come, left, or changed their minds. Only to one that judges
     * {@linkplain Hello#getByGroup by group}.
     *
     * @param isEstablished whether the connection has served a group, and so may wait for a verdict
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

    /** Who answers has to show that it is who it says, or that it is at the host that we meant. */
    private void checkCertificate(FrameConnection connection, String id, String address) {
        if (tls != null && !tls.proves(connection, id, List.of(address))) {
            throw new HostilePeerException(
                    HostilePeerException.Kind.SETUP,
                    "its certificate names neither '" + id + "' nor this host, but " + Tls.namesOf(connection));
        }
    }

    /** @param again a new introduction; null: that of the SETUP frame counts */
    private static Mono<HelloReply> askForVerdict(RSocket socket, @Nullable Hello again) {
        ByteBuffer body = again == null ? ByteBuffer.allocate(0) : ByteBuffer.wrap(again.toByteArray());
        return socket.requestResponse(RequestRoute.HELLO.payload(body))
                .flatMap(payload -> Mono.fromCallable(() -> HelloReply.parseFrom(payload.getData())))
                .switchIfEmpty(Mono.error(
                        () -> new IllegalStateException("the peer answered the handshake without a verdict")))
                .contextWrite(LateErrors::ignored);
    }

    /** What one payload may be at most: the largest message, and room for its route or its length. */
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
        if (error instanceof TimeoutException || error instanceof ConnectTimeoutException) {
            return "no answer in time";
        } else if (isRefused(error)) {
            return "connection refused";
        } else if (error instanceof UnknownHostException) {
            return "unknown host";
        }
        // Netty says that no channel could be made, and the cause why: too many open files, for instance.
        Throwable root = error;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root.getMessage() == null ? root.getClass().getSimpleName() : root.getMessage();
    }

    /**
     * The host answered that nobody listens there. Some systems name other failures by the same type, in English or in the
     * language of the machine, so the others are told apart by their texts.
     */
    private static boolean isRefused(Throwable error) {
        return error instanceof ConnectException
                && !(error instanceof ConnectTimeoutException)
                && !NOT_REFUSED.matcher(String.valueOf(error.getMessage())).find();
    }

    /** The connection ended before the handshake was answered: a proxy found nobody behind it, or the process has just ended. */
    private static boolean isClosed(Throwable error) {
        return error instanceof IOException && !(error instanceof SSLException);
    }

    /** Adapts an open connection for RSocket. */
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

    /** No connection came about, or no handshake on it. */
    static final class DialException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final boolean nobody;

        DialException(String message, Throwable cause, boolean nobody) {
            super(message, cause, false, false);
            this.nobody = nobody;
        }

        /** Whether it was refused, or closed before the handshake was answered; else nobody knows. */
        boolean isNobodyThere() {
            return nobody;
        }

        /** What was refused; null: nothing, as far as the failure tells. */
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

        /** Of a dial that was not refused: whether the connection stood, and was closed or brought something unreadable. */
        boolean isBrokenOff() {
            return nobody || getCause() instanceof HostilePeerException;
        }
    }
}
