package io.reactorraft.spring.boot;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.table.ShapeException;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableChange;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.spring.web.RaftEvents;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.http.MediaType;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** What a browser and a caller get from a controller that uses tables. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TablesOverHttpTest {
    record FlagKey(String tenant, String name) {}

    record Flag(String note) {}

    @RestController
    record Flags(Tables tables) {
        Table<FlagKey, Flag> flags() {
            return tables.table("flags", FlagKey.class, Flag.class);
        }

        @GetMapping("/flags/{tenant}")
        Flux<ServerSentEvent<TableChange<FlagKey, Flag>>> changes(
                @PathVariable String tenant,
                @RequestHeader(name = "Last-Event-ID", required = false) @Nullable String lastId) {
            return RaftEvents.sse(flags().within(tenant).changes(lastId));
        }

        @PostMapping("/fail/{how}")
        Mono<?> fail(@PathVariable String how) {
            return switch (how) {
                case "large" -> flags().put(new FlagKey("other", "a"), new Flag("x".repeat(300_000)));
                case "full" -> flags().put(new FlagKey("other", "a"), new Flag("x".repeat(200_000)));
                case "key" ->
                    Flux.just("a", "b")
                            .concatMap(note -> tables.once("ada", "key", new Flag(note), Void.class, tx -> null))
                            .then();
                default ->
                    tables.execute(tx -> {
                        throw new ShapeException("the class has a secret", null);
                    });
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({RaftAutoConfiguration.class, RaftCoordinationAutoConfiguration.class})
    @Import({JobsEndpointTest.WebServer.class, Flags.class})
    static class Application {}

    private final ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
            .web(WebApplicationType.REACTIVE)
            .registerShutdownHook(false)
            .properties(
                    "reactor-raft.standalone=true",
                    "reactor-raft.web.problems=true",
                    "reactor-raft.tables.quota=100KB",
                    "server.address=127.0.0.1",
                    "server.port=0",
                    "spring.reactor.netty.shutdown-quiet-period=0",
                    "server.shutdown=immediate",
                    "spring.main.banner-mode=off")
            .run();
    private final WebClient web =
            WebClient.create("http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port"));
    private final Table<FlagKey, Flag> flags = context.getBean(Flags.class).flags();

    @AfterAll
    void stop() {
        context.close();
    }

    /** The events as they are on the wire, each with its empty line. Heartbeats are left out. */
    private Flux<String> events(@Nullable String lastId) {
        StringBuilder rest = new StringBuilder();
        return web.get()
                .uri("/flags/acme")
                .accept(MediaType.TEXT_EVENT_STREAM)
                .headers(headers -> headers.addAll("Last-Event-ID", lastId == null ? List.of() : List.of(lastId)))
                .retrieve()
                .bodyToFlux(byte[].class)
                .concatMapIterable(bytes -> {
                    rest.append(new String(bytes, StandardCharsets.ISO_8859_1));
                    int end = rest.lastIndexOf("\n\n") < 0 ? 0 : rest.lastIndexOf("\n\n") + 2;
                    List<String> whole = List.of(rest.substring(0, end).split("(?<=\n\n)"));
                    rest.delete(0, end);
                    return whole;
                })
                .filter(event -> event.contains("data:"));
    }

    private Mono<Void> put(String tenant, String name) {
        return flags.put(new FlagKey(tenant, name), new Flag("on"));
    }

    @Test
    void aBrowserGetsOnlyTheChangedRowAndResumes() {
        Flux.range(0, 50).flatMap(i -> put("acme", "flag" + i)).blockLast(Soon.LIMIT);

        List<String> first = requireNonNull(events(null)
                .delayUntil(event -> event.contains("SYNCED") ? put("acme", "new") : Mono.empty())
                .take(53)
                .collectList()
                .block(Soon.LIMIT));

        String row = "\"key\":{\"tenant\":\"acme\",\"name\":\"new\"},\"value\":{\"note\":\"on\"}";
        assertThat(first).noneMatch(event -> event.contains("event:"));
        assertThat(first.get(0)).contains("RESET");
        assertThat(first.get(1)).startsWith("data:");
        assertThat(first.getLast())
                .startsWith("id:")
                .contains("{\"kind\":\"PUT\"," + row)
                .hasSizeLessThanOrEqualTo("acmenew{\"note\":\"on\"}".length() + 200);

        put("other", "hidden")
                .then(put("acme", "missed"))
                .then(flags.remove(new FlagKey("acme", "flag0")))
                .block(Soon.LIMIT);
        String lastId = first.getLast().lines().findFirst().orElseThrow().substring("id:".length());
        assertThat(events(lastId.strip())
                        .takeUntil(event -> event.contains("SYNCED"))
                        .collectList()
                        .block(Soon.LIMIT))
                .satisfiesExactly(
                        event -> assertThat(event).contains("REMOVE", "flag0"),
                        event -> assertThat(event).contains("PUT", "missed"),
                        event -> assertThat(event).startsWith("id:"));
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource({
        "large, 409, may have 262144",
        "full, 503, Try again later",
        "key, 409, used for another request",
        "shape, 500, problem:incompatible-data"
    })
    void aCallerLearnsOfARejectionButNotOfClasses(String how, int status, String detail) {
        String answer = web.post()
                .uri("/fail/" + how)
                .exchangeToMono(response -> response.bodyToMono(String.class)
                        .defaultIfEmpty("")
                        .map(body -> response.statusCode().value() + " " + body))
                .block(Soon.LIMIT);

        assertThat(answer).startsWith(status + " ").contains(detail).doesNotContain("secret");
    }
}
