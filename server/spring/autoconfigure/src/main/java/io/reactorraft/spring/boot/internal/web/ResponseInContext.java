package io.reactorraft.spring.boot.internal.web;

import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Mono;

/** Puts the response and the {@link EventStreams} into Reactor's context. {@code RaftEvents} uses them for its own streams alone. */
public record ResponseInContext(EventStreams streams) implements WebFilter {
    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        return chain.filter(exchange)
                .contextWrite(context -> context.put(ServerHttpResponse.class, exchange.getResponse())
                        .put(EventStreams.class, streams));
    }
}
