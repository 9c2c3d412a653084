package io.reactorraft.spring.boot.internal.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftHostAutoConfiguration;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.Total;
import io.reactorraft.spring.web.RaftEvents;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.context.SmartLifecycle;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.server.MockServerWebExchange;
import org.springframework.web.server.WebFilter;
import reactor.core.publisher.Mono;

/** A browser that watches a group of a host does not hold up the graceful shutdown of the web server. */
class HostEventsTest {
    /** The phase in which Spring Boot waits for open requests. */
    private static final int GRACEFUL_SHUTDOWN = SmartLifecycle.DEFAULT_PHASE - 1024;

    private final CompletableFuture<Void> firstValue = new CompletableFuture<>();
    private final CompletableFuture<Void> streamEnded = new CompletableFuture<>();
    private final CompletableFuture<Boolean> hadEndedInTime = new CompletableFuture<>();

    private final class WebServer implements SmartLifecycle {
        @Override
        public void start() {}

        @Override
        public void stop() {
            // Like the web server, this waits for the request. The host stops later, and so cannot end it.
            hadEndedInTime.complete(Mono.fromFuture(streamEnded, true)
                    .thenReturn(true)
                    .timeout(Soon.LIMIT, Mono.just(false))
                    .block());
        }

        @Override
        public boolean isRunning() {
            return !hadEndedInTime.isDone();
        }

        @Override
        public int getPhase() {
            return GRACEFUL_SHUTDOWN;
        }
    }

    @Test
    void theStreamEndsBeforeTheWebServerWaitsForIt(@TempDir Path directory) {
        RaftHost host = Hosts.alone(directory);
        RaftNode<Long, Long> orders = host.group("orders", new Total()).build();
        MockServerWebExchange exchange = MockServerWebExchange.from(MockServerHttpRequest.get("/events"));

        new ReactiveWebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RaftAutoConfiguration.class, RaftHostAutoConfiguration.class))
                .withBean("shards", RaftHost.class, () -> host)
                .withBean(WebServer.class, WebServer::new)
                .run(context -> {
                    context.getBean(WebFilter.class)
                            .filter(
                                    exchange,
                                    same -> RaftEvents.sse(orders.watch(() -> 1L))
                                            .filter(event -> event.data() != null)
                                            .doOnNext(event -> firstValue.complete(null))
                                            .then())
                            .subscribe(null, streamEnded::completeExceptionally, () -> streamEnded.complete(null));
                    assertThat(firstValue).succeedsWithin(Soon.LIMIT);
                    assertThat(streamEnded).isNotDone();
                });

        assertThat(streamEnded).succeedsWithin(Soon.LIMIT);
        assertThat(hadEndedInTime).isCompletedWithValue(true);
    }
}
