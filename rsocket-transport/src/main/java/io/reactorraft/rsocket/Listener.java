package io.reactorraft.rsocket;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.unix.Errors;
import io.reactorraft.proto.Hello;
import io.reactorraft.proto.HelloReply;
import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.rsocket.internal.frames.FrameGuard;
import io.reactorraft.rsocket.internal.frames.HostilePeerException;
import io.reactorraft.rsocket.internal.frames.KeepAlive;
import io.reactorraft.rsocket.internal.frames.OneCopyDecoder;
import io.reactorraft.rsocket.internal.frames.QuietlyClosing;
import io.reactorraft.rsocket.internal.network.FileHandles;
import io.reactorraft.rsocket.internal.network.Linkage;
import io.reactorraft.rsocket.internal.network.OwnName;
import io.reactorraft.rsocket.internal.network.QuietLog;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.internal.HostPort;
import io.reactorraft.spi.internal.RaftSchedulers;
import io.rsocket.core.RSocketServer;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.ChannelBindException;
import reactor.netty.Connection;
import reactor.netty.DisposableServer;
import reactor.netty.tcp.TcpServer;

/**
 * Accepts a limited number of connections on the transport's port, and starts their handshakes. A member's latest message connection
 * replaces the older one, which is left over from a network failure or from a previous process.
 */
final class Listener {
    private static final Logger LOG = LoggerFactory.getLogger(Listener.class);

    /** TLS failures are grouped for logging by this many leading characters. The rest may be text that the peer controls. */
    private static final int TOLD_APART = 40;

    private final Wiring wiring;
    private final PeerLinks links;
    private final FileHandles handles = new FileHandles();
    private final AtomicInteger open = new AtomicInteger();
    private final Map<FrameConnection, Inbound> connections = new ConcurrentHashMap<>();
    private final Map<String, Inbound> byPeer = new ConcurrentHashMap<>();
    private final Map<HostilePeerException.Kind, Long> hostile = new ConcurrentHashMap<>();
    private final Set<String> refusals = ConcurrentHashMap.newKeySet();
    private volatile @Nullable DisposableServer server;

    Listener(Wiring wiring, PeerLinks links) {
        this.wiring = wiring;
        this.links = links;
    }

    /** Binds the port, and emits the address with the actual port number. */
    Mono<String> bind(String listenAddress) {
        return Linkage.defer(() -> {
                    HostPort target = HostPort.split(listenAddress);
                    FrameConnection.frameDecoder();
                    Tls tls = wiring.tls();
                    TcpServer server = wiring.loops().server();
                    if (tls != null) {
                        server = server.doOnChannelInit((observer, channel, remote) -> tls.guardAccepted(channel));
                    }
                    return server.host(target.host())
                            .port(target.port())
                            .doOnConnection(this::accepted)
                            .doOnBound(bound -> bound.channel().pipeline().addLast("raft-accept", new AcceptFailures()))
                            .bind()
                            .cast(DisposableServer.class)
                            .doOnNext(bound -> {
                                this.server = bound;
                                warnIfHidden(target, (InetSocketAddress) bound.address());
                            })
                            .map(bound -> new HostPort(target.host(), ((InetSocketAddress) bound.address()).getPort())
                                    .toString());
                })
                .onErrorMap(error -> !(error instanceof LinkageError), error -> refusal(listenAddress, error));
    }

    private static void warnIfHidden(HostPort asked, InetSocketAddress bound) {
        String warning = OwnName.warning(asked, bound.getAddress());
        if (warning != null) {
            LOG.warn("{}", warning);
        }
    }

    /** Checks that the address is available by binding and releasing it. May block. */
    static void probe(String listenAddress) {
        try (ServerSocket socket = new ServerSocket()) {
            HostPort target = HostPort.split(listenAddress);
            socket.setReuseAddress(true); // as the real listener does
            socket.bind(new InetSocketAddress(target.host(), target.port()));
        } catch (IOException | RuntimeException unbound) {
            throw refusal(listenAddress, unbound);
        }
    }

    /** Fails if the network could reach the address. If the address cannot be bound at all, that is the error. */
    static Mono<Void> requireLoopback(String listenAddress) {
        return Mono.fromCallable(() ->
                        InetAddress.getByName(HostPort.split(listenAddress).host()))
                .subscribeOn(RaftSchedulers.blocking())
                .onErrorMap(unusable -> refusal(listenAddress, unusable))
                .filter(host -> !host.isLoopbackAddress())
                .flatMap(exposed -> {
                    probe(listenAddress);
                    return Mono.error(new StartRefusedException(
                            StartRefusedException.Kind.INSECURE,
                            listenAddress + " is not loopback, and without TLS whoever reaches it could join the group."
                                    + " Configure TLS. To keep plain text, as a running group without TLS must at first,"
                                    + " call insecure() on the builder, or set reactor-raft.insecure=true"));
                });
    }

    private static StartRefusedException refusal(String listenAddress, Throwable error) {
        Throwable cause = error instanceof ChannelBindException && error.getCause() != null ? error.getCause() : error;
        String reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        if (cause instanceof UnresolvedAddressException || cause instanceof UnknownHostException) {
            reason = "unknown host";
        } else if (cause instanceof BindException || cause instanceof Errors.NativeIoException) {
            String lower = reason.toLowerCase(Locale.ROOT);
            if (lower.contains("address already in use")) {
                reason = "address already in use";
            } else if (lower.contains("cannot assign requested address")) {
                reason = "not an address of this host";
            } else if (lower.contains("permission denied")) {
                reason = "permission denied";
            }
        }
        return new StartRefusedException(
                StartRefusedException.Kind.ADDRESS, "cannot listen on " + listenAddress + ": " + reason, error);
    }

    private void accepted(Connection accepted) {
        if (!handles.haveRoom()) {
            accepted.dispose();
            wiring.warn(
                    "file handles",
                    "closes new connections while fewer than " + FileHandles.RESERVED
                            + " file handles are free, which the log needs: raise the limit of open files"
                            + " (ulimit -n, LimitNOFILE)");
            return;
        }
        int limit = wiring.config().maxConnections();
        if (open.getAndUpdate(count -> Math.min(count + 1, limit)) == limit) {
            accepted.dispose();
            report(
                    HostilePeerException.Kind.TOO_MANY_CONNECTIONS,
                    "",
                    "closed at once: maxConnections=" + limit + " are open already");
            return;
        }
        FrameConnection connection = new FrameConnection(accepted, FrameGuard.ofAccepted(), KeepAlive::new);
        Inbound inbound = new Inbound(connection, wiring, links, this);
        connections.put(connection, inbound);
        connection
                .onClose()
                .subscribe(null, error -> closed(connection, inbound, error), () -> closed(connection, inbound, null));
        connection.schedule(inbound::closeUnlessIntroduced, wiring.config().handshakeTimeout());
        RSocketServer.create(inbound)
                .fragment(Dialler.FRAGMENT_BYTES)
                .payloadDecoder(new OneCopyDecoder())
                .maxInboundPayloadSize(Dialler.maxPayloadBytes(wiring.config()))
                .maxTimeToFirstFrame(KeepAlive.NEVER) // its timer would run on the application's scheduler
                .asConnectionAcceptor(FrameConnection.MAX_FRAME_BYTES)
                .apply(new QuietlyClosing(connection))
                .subscribe(null, error -> connection.fail(setupFailure(error)));
    }

    private static Throwable setupFailure(Throwable error) {
        if (error instanceof HostilePeerException || error instanceof IOException) {
            return error;
        }
        return new HostilePeerException(
                HostilePeerException.Kind.SETUP, "did not introduce itself: " + error.getMessage());
    }

    private void closed(FrameConnection connection, Inbound inbound, @Nullable Throwable error) {
        open.decrementAndGet();
        connections.remove(connection);
        if (error instanceof HostilePeerException reason) {
            report(reason.kind(), connection + ": ", String.valueOf(reason.getMessage()));
        }
        String peerId = inbound.peerId();
        if (peerId != null && byPeer.remove(peerId, inbound)) {
            wiring.loops().execute(() -> {
                if (!byPeer.containsKey(peerId)) {
                    links.left(peerId);
                }
            });
        }
    }

    /** Logs and counts a rejected connection. Each cause of a TLS failure has its own rate limit, because each needs a different fix. */
    private void report(HostilePeerException.Kind kind, String who, String why) {
        boolean tls = kind == HostilePeerException.Kind.TLS;
        wiring.warn(tls ? why.substring(0, Math.min(why.length(), TOLD_APART)) : kind.name(), who + why);
        hostile.merge(kind, 1L, Long::sum);
    }

    long hostile(HostilePeerException.Kind kind) {
        return hostile.getOrDefault(kind, 0L);
    }

    int openConnections() {
        return open.get();
    }

    /** Replaces the peer's message connection. Completes once no message from the previous connection can be delivered. */
    Mono<Void> succeed(String peerId, Inbound latest) {
        return Mono.defer(() -> {
            Inbound former = byPeer.put(peerId, latest);
            return former == null || former == latest ? Mono.empty() : former.retire();
        });
    }

    /** Logs a rejection once for each connecting peer and kind of rejection, until that peer is accepted. */
    void refused(Hello caller, HelloReply reply) {
        if (reply.getVerdict() == HelloReply.Verdict.NOT_YET) {
            return; // the caller retries soon
        }
        String peerId = caller.getSelf().getId();
        String refusal = peerId + '\n' + reply.getVerdict();
        boolean full = refusals.size() >= QuietLog.MAX_KINDS;
        if (full ? !refusals.contains(refusal) : refusals.add(refusal)) {
            String kind = "refused " + (full ? "more" : refusal);
            String line = "'" + wiring.selfId() + "' refuses '" + peerId + "' as " + reply.getVerdict() + ": "
                    + reply.getReason();
            if (reply.getVerdict() == HelloReply.Verdict.REMOVED) {
                wiring.log().info(kind, line); // expected after every removal
            } else {
                wiring.warn(kind, line);
            }
        }
    }

    void welcomed(Hello caller) {
        refusals.removeIf(refusal -> refusal.startsWith(caller.getSelf().getId() + '\n'));
    }

    /**
     * Lets the group check all inbound connections again. A connection that no group needs is closed after a grace period for its last
     * messages. It stays open if a group needs it again by then, because a starting group unregisters briefly.
     */
    void judgeAgain(String groupId) {
        connections.forEach((connection, inbound) -> {
            if (inbound.judgeAgain(groupId)) {
                connection.schedule(inbound::closeIfOfNoUse, wiring.config().closeGrace());
            }
        });
    }

    /** Releases the port, but leaves existing connections open. */
    Mono<Void> unbind() {
        DisposableServer bound = server;
        if (bound == null) {
            return Mono.empty();
        }
        bound.dispose();
        return bound.onDispose();
    }

    /** Closes all inbound connections. Completes when they are closed, or after the timeout. */
    Mono<Void> closeConnections(Duration atMost) {
        List<FrameConnection> all = List.copyOf(connections.keySet());
        all.forEach(FrameConnection::dispose);
        return Flux.fromIterable(all)
                .flatMap(connection -> connection.onClose().onErrorComplete())
                .then()
                .timeout(atMost, Mono.empty(), wiring.loops().scheduler());
    }

    /** Limits the log rate of accept failures. Netty retries every second, and would log each failure. */
    private final class AcceptFailures extends ChannelInboundHandlerAdapter {

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            wiring.warn("accept", "cannot accept a connection, and tries again each second: " + cause.getMessage());
        }
    }
}
