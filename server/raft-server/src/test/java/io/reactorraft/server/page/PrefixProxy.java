package io.reactorraft.server.page;

import static io.reactorraft.server.http.HttpFixture.SOON;
import static java.util.Objects.requireNonNull;

import io.netty.buffer.Unpooled;
import io.reactorraft.spi.internal.HostPort;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.http.client.HttpClient;
import reactor.netty.http.server.HttpServer;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/** A reverse proxy that serves one member below a path prefix, and nothing beside it. It answers 502 for a dead member. */
final class PrefixProxy implements AutoCloseable {

    private static final String PREFIX = "/clusters/shop";

    private final HttpClient member;
    private final DisposableServer server;

    PrefixProxy(HostPort address) {
        member = HttpClient.newConnection().baseUrl("http://" + address);
        server = requireNonNull(HttpServer.create()
                .host("127.0.0.1")
                .port(0)
                .handle(this::pass)
                .bind()
                .block(SOON));
    }

    String url() {
        return "http://127.0.0.1:" + server.port() + PREFIX + "/";
    }

    private Mono<Void> pass(HttpServerRequest request, HttpServerResponse response) {
        if (!request.uri().startsWith(PREFIX + "/")) {
            return response.sendNotFound();
        }
        return request.receive()
                .aggregate()
                .asByteArray()
                .defaultIfEmpty(new byte[0])
                .flatMapMany(body -> member.headers(
                                all -> all.set(request.requestHeaders()).set("Host", "localhost"))
                        .request(request.method())
                        .uri(request.uri().substring(PREFIX.length()))
                        .send(Mono.just(Unpooled.wrappedBuffer(body)))
                        .response((head, content) -> response.status(head.status())
                                .headers(head.responseHeaders())
                                .sendByteArray(content.asByteArray())))
                .then()
                .onErrorResume(
                        _ -> !response.hasSentHeaders(),
                        _ -> response.status(502)
                                .sendString(Mono.just("Bad Gateway"))
                                .then());
    }

    @Override
    public void close() {
        server.disposeNow(SOON);
    }
}
