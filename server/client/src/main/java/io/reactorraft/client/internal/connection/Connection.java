package io.reactorraft.client.internal.connection;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.reactorraft.rsocket.internal.tls.TlsFailure;
import io.reactorraft.spi.internal.HostPort;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.exceptions.ApplicationErrorException;
import io.rsocket.exceptions.RejectedException;
import io.rsocket.metadata.AuthMetadataCodec;
import io.rsocket.metadata.CompositeMetadataCodec;
import io.rsocket.metadata.TaggingMetadataCodec;
import io.rsocket.metadata.WellKnownMimeType;
import io.rsocket.util.DefaultPayload;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/** One connection to one server. Its publishers fail with a {@link Failure} alone. Thread-safe. */
public final class Connection {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);
    private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);

    /** A request that ends at the same moment as its connection leaves RSocket with an error that nobody waits for. */
    public static final Context QUIET = Context.of("reactor.onErrorDropped.local", (Consumer<Throwable>)
            error -> LOG.debug("After the end of a request: {}", error.toString()));

    private final RSocket socket;
    private final HostPort address;

    private final Supplier<@Nullable String> token;
    private final UnaryOperator<Throwable> cause;
    private final Map<String, Metadata> metadata = new ConcurrentHashMap<>(); // by route
    private final AtomicInteger requests = new AtomicInteger();
    private volatile boolean closed;
    private volatile int era;

    /** The encoded metadata for the requests of one route, and the token in it. */
    private record Metadata(@Nullable String token, ByteString bytes) {}

    /**
     * Takes the socket over.
     *
     * @param token is asked for each request, so a renewed token needs no new connection
     * @param cause tells why the connection broke, given the error of RSocket
     */
    public Connection(
            RSocket socket, HostPort address, Supplier<@Nullable String> token, UnaryOperator<Throwable> cause) {

        this.socket = socket;
        this.address = address;

        this.token = token;
        this.cause = cause;
    }

    public HostPort address() {
        return address;
    }

    public Mono<byte[]> request(String route, byte[] data) {
        return Mono.defer(() -> {
                    requests.incrementAndGet();
                    return socket.requestResponse(payload(route, data));
                })
                .map(Connection::data)
                .onErrorMap(this::explained)
                .switchIfEmpty(Mono.error(() -> Failure.garbled("it is empty")))
                .contextWrite(QUIET);
    }

    public Mono<Document> request(String route, Document data) {
        return request(route, data.toJson()).map(Document::parse);
    }

    public Flux<byte[]> stream(String route, byte[] data) {
        return Flux.defer(() -> socket.requestStream(payload(route, data)))
                .map(Connection::data)
                .onErrorMap(this::explained)
                .contextWrite(QUIET);
    }

    public Flux<Document> stream(String route, Document data) {
        return stream(route, data.toJson()).map(Document::parse);
    }

    /** Answers how many requests were sent since the last call. */
    public int takeRequestCount() {
        return requests.getAndSet(0);
    }

    public void markEra(int admitted) {
        era = admitted;
    }

    /** As {@code OwnCluster.admit} has answered. Revisions of two eras cannot be compared. */
    public int era() {
        return era;
    }

    public boolean isClosed() {
        return closed || socket.isDisposed();
    }

    /** Fails all requests and streams that are under way. */
    public void close() {
        closed = true;
        socket.dispose();
    }

    private Payload payload(String route, byte[] data) {
        if (isClosed()) {
            throw Failure.unreachable("the connection was closed");
        }
        String now = token.get();
        Metadata known = metadata.get(route);
        if (known == null || !Objects.equals(known.token, now)) {
            known = new Metadata(now, encode(route, now));
            metadata.put(route, known);
        }
        return DefaultPayload.create(ByteBuffer.wrap(data), known.bytes.asReadOnlyByteBuffer());
    }

    private static ByteString encode(String route, @Nullable String token) {
        CompositeByteBuf all = HEAP.compositeBuffer();
        try {
            CompositeMetadataCodec.encodeAndAddMetadata(
                    all,
                    HEAP,
                    WellKnownMimeType.MESSAGE_RSOCKET_ROUTING,
                    TaggingMetadataCodec.createTaggingContent(HEAP, List.of(route)));
            if (token != null) {
                CompositeMetadataCodec.encodeAndAddMetadata(
                        all,
                        HEAP,
                        WellKnownMimeType.MESSAGE_RSOCKET_AUTHENTICATION,
                        AuthMetadataCodec.encodeBearerMetadata(HEAP, token.toCharArray()));
            }
            return ByteString.copyFrom(ByteBufUtil.getBytes(all));
        } finally {
            all.release();
        }
    }

    private static byte[] data(Payload payload) {
        try {
            return ByteBufUtil.getBytes(payload.sliceData());
        } finally {
            payload.release();
        }
    }

    private Failure explained(Throwable error) {
        boolean isAnswer = error instanceof RejectedException || error instanceof ApplicationErrorException;
        return failure(isAnswer ? error : cause.apply(error));
    }

    /** Puts an error of RSocket or of the network into words. */
    public static Failure failure(Throwable error) {
        if (error instanceof RejectedException || error instanceof ApplicationErrorException) {
            return Failure.answered(String.valueOf(error.getMessage()), error instanceof ApplicationErrorException);
        }
        Throwable last = error;
        for (Throwable each = error; each != null; each = each.getCause()) {
            if (each instanceof Failure failure) {
                return failure;
            }
            if (each instanceof SslHandshakeTimeoutException) {
                return Failure.unreachable("the TLS handshake was not answered");
            }
            if (each instanceof SSLException) {
                return Failure.tls(TlsFailure.reason(each));
            }
            last = each;
        }
        boolean isBare = last instanceof ClosedChannelException || last instanceof CancellationException;
        return Failure.lost(isBare || last.getMessage() == null ? "the connection was closed" : last.getMessage());
    }
}
