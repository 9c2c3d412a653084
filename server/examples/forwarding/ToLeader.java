import io.reactorraft.RaftNode;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.stereotype.Component;
import org.springframework.web.reactive.function.BodyInserters;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientRequestException;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Mono;

@Component
record ToLeader(RaftNode<?, ?> node) implements WebFilter {
    private static final WebClient CLIENT = WebClient.create();
    private static final String FORWARDED = "Forwarded-To-Leader";

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        ServerHttpRequest request = exchange.getRequest();
        boolean mayForward = request.getPath().value().startsWith("/imports")
                && request.getHeaders().getFirst(FORWARDED) == null;
        Optional<String> leader = mayForward ? urlOfAnotherLeader() : Optional.empty();
        return leader.isEmpty() ? chain.filter(exchange) : forward(request, exchange.getResponse(), leader.get());
    }

    private Optional<String> urlOfAnotherLeader() {
        String leader = node.status().leadership().leaderId();
        return node.membership().members().stream()
                .filter(member -> member.id().equals(leader) && !member.id().equals(node.id()))
                .findFirst()
                .map(member -> member.tags().get("http"));
    }

    private static Mono<Void> forward(ServerHttpRequest request, ServerHttpResponse response, String leader) {
        String query = request.getURI().getRawQuery();
        return CLIENT.method(request.getMethod())
                .uri(URI.create(leader + request.getPath().value() + (query == null ? "" : "?" + query)))
                .headers(headers -> {
                    request.getHeaders().forEach(headers::put);
                    headers.remove(HttpHeaders.HOST);
                    headers.set(FORWARDED, "true");
                })
                .body(BodyInserters.fromDataBuffers(request.getBody()))
                .exchangeToMono(answer -> {
                    response.setStatusCode(answer.statusCode());
                    answer.headers().asHttpHeaders().forEach(response.getHeaders()::put);
                    return response.writeWith(answer.bodyToFlux(DataBuffer.class));
                })
                .timeout(Duration.ofSeconds(30))
                .onErrorMap(
                        failure -> failure instanceof WebClientRequestException || failure instanceof TimeoutException,
                        failure -> new ResponseStatusException(
                                HttpStatus.GATEWAY_TIMEOUT, "No answer from the leader", failure));
    }
}
