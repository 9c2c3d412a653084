package io.reactorraft.server.rsocket;

import io.netty.channel.ChannelOption;
import io.reactorraft.server.access.PortAccess;
import io.reactorraft.server.api.ConnectionLimit;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.api.RequestGate;
import io.reactorraft.spi.internal.HostPort;
import io.rsocket.ConnectionSetupPayload;
import io.rsocket.SocketAcceptor;
import io.rsocket.core.RSocketServer;
import io.rsocket.exceptions.RejectedSetupException;
import io.rsocket.frame.decoder.PayloadDecoder;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.function.Function;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.netty.Connection;
import reactor.netty.DisposableServer;
import reactor.netty.resources.LoopResources;
import reactor.netty.tcp.TcpServer;

/** The RSocket port of one member. Opened once its HTTP port is, closed with it. */
public final class RSocketApi {

    private static final int MAX_EVENT_LOOPS = 2;

    /** A value of 1 MiB as base64, with a key and the JSON around it. */
    private static final int MAX_PAYLOAD_BYTES = 2 << 20;

    private static final int FRAGMENT_BYTES = 64 << 10;
    /** A connection that says nothing holds a file handle for this long. */
    private static final Duration FIRST_FRAME = Duration.ofSeconds(10);

    private static final Duration LAST_ANSWERS = Duration.ofSeconds(1);

    private final HostPort address;
    private final DisposableServer server;
    private final LoopResources loops;
    private final Sinks.Empty<Void> ending;

    private RSocketApi(HostPort address, DisposableServer server, LoopResources loops, Sinks.Empty<Void> ending) {
        this.address = address;
        this.server = server;
        this.loops = loops;
        this.ending = ending;
    }

    /** Opens the port; {@code timeout} is that of every request which is not a stream. */
    public static Mono<RSocketApi> open(
            HostPort listen, RequestGate gate, String version, Duration timeout, PortAccess portAccess) {
        return open(listen, gate, version, timeout, portAccess, CoordinationRoutes.MAX_STREAMS);
    }

    /** The same, with room for so many streams of the coordination. */
    static Mono<RSocketApi> open(
            HostPort listen,
            RequestGate gate,
            String version,
            Duration timeout,
            PortAccess portAccess,
            int maxStreams) {
        return Mono.defer(() -> {
            LoopResources loops = LoopResources.create("raft-rsocket", MAX_EVENT_LOOPS, true);
            Sinks.Empty<Void> ending = Sinks.empty();
            StreamLimit streams = CoordinationRoutes.streamLimit(maxStreams);
            Function<Routes.Client, Routes> routes =
                    client -> new Routes(gate, version, timeout, ending.asMono(), streams, client);
            return TcpServer.create()
                    .host(listen.host())
                    .port(listen.port())
                    .childOption(ChannelOption.SO_KEEPALIVE, true)
                    .runOn(loops)
                    .doOnChannelInit((observer, channel, remote) -> portAccess.guard(channel))
                    .doOnConnection(connection -> accept(connection, gate, portAccess, routes))
                    .bind()
                    .<RSocketApi>map(server -> new RSocketApi(listen.withPort(server.port()), server, loops, ending))
                    .onErrorResume(error -> loops.disposeLater(Duration.ZERO, LAST_ANSWERS)
                            .onErrorComplete()
                            .then(Mono.error(error)));
        });
    }

    private static void accept(
            Connection connection, RequestGate gate, PortAccess portAccess, Function<Routes.Client, Routes> routes) {
        ConnectionLimit connections = gate.connections();
        SocketAddress from = connection.channel().remoteAddress();
        ConnectionLimit.Place place = connections.enter(from);
        connection.channel().closeFuture().addListener(closed -> connections.leave(from));
        if (place == ConnectionLimit.Place.NONE) {
            connection.dispose();
            return;
        }
        ClientConnection client =
                new ClientConnection(connection, MAX_PAYLOAD_BYTES, ClientConnection.TIMEOUT, gate.clients());
        SocketAcceptor acceptor = place != ConnectionLimit.Place.REGULAR
                ? (setup, requester) -> Mono.error(new RejectedSetupException(connections.refusal(place)))
                : (setup, requester) ->
                        Mono.fromSupplier(() -> new BoundedRequests(routes.apply(client(client, portAccess, setup))));
        RSocketServer.create(acceptor)
                .payloadDecoder(PayloadDecoder.ZERO_COPY)
                .maxInboundPayloadSize(MAX_PAYLOAD_BYTES)
                .fragment(FRAGMENT_BYTES)
                .maxTimeToFirstFrame(FIRST_FRAME)
                .asConnectionAcceptor(MAX_PAYLOAD_BYTES)
                .apply(client)
                .then(Mono.<Void>never())
                .subscribe(connection.disposeSubscriber());
    }

    /** What the client says of itself; refuses formats that are not understood, by name. */
    private static Routes.Client client(
            ClientConnection connection, PortAccess portAccess, ConnectionSetupPayload setup) {
        DataFormat data = DataFormat.of(setup.dataMimeType());
        if (data == null) {
            throw new RejectedSetupException(DataFormat.refusal(setup.dataMimeType()));
        }
        MetadataFormat metadata = MetadataFormat.of(setup.metadataMimeType());
        try {
            ClientAccess access = ClientAccess.of(portAccess, connection.channel(), setup, metadata);
            connection.setStranger(!access.isKnown());
            return new Routes.Client(connection, data, metadata, access);
        } catch (Problem unknown) {
            throw new RejectedSetupException(String.valueOf(unknown.getMessage()));
        }
    }

    /** Where it listens, with the port that was bound. */
    public HostPort address() {
        return address;
    }

    /** Ends all streams; new ones end at once. */
    public void endStreams() {
        ending.tryEmitEmpty();
    }

    /** Closes port and connections. Never fails. */
    public Mono<Void> close() {
        return Mono.defer(() -> {
            endStreams();
            server.dispose();
            return loops.disposeLater(Duration.ZERO, LAST_ANSWERS).onErrorComplete();
        });
    }
}
