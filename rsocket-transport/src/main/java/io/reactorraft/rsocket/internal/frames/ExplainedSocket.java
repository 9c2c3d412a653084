package io.reactorraft.rsocket.internal.frames;

import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.util.RSocketProxy;
import java.nio.channels.ClosedChannelException;
import java.util.Objects;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Fails requests with the actual cause of a broken connection, which {@link QuietlyClosing} hides from RSocket. */
public final class ExplainedSocket extends RSocketProxy {
    private final FrameConnection connection;

    public ExplainedSocket(RSocket socket, FrameConnection connection) {
        super(socket);
        this.connection = connection;
    }

    @Override
    public Mono<Payload> requestResponse(Payload request) {
        return source.requestResponse(request).onErrorMap(ClosedChannelException.class, this::reason);
    }

    @Override
    public Flux<Payload> requestChannel(Publisher<Payload> requests) {
        return source.requestChannel(requests).onErrorMap(ClosedChannelException.class, this::reason);
    }

    private Throwable reason(Throwable closed) {
        return Objects.requireNonNullElse(connection.failure(), closed);
    }
}
