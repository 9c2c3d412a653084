package io.reactorraft.server.http;

import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerResponse;

/**
 * The response of a route: an {@link Answer} at once, a {@link ByteStream} of unknown length, or an {@link EventStream}
 * without an end.
 */
interface Reply {

    /**
     * Writes it out; completes once all of it is handed to the socket.
     *
     * @param headersOnly for HEAD: the headers as GET would send them, and no body
     */
    Mono<Void> writeTo(HttpServerResponse response, boolean headersOnly);
}
