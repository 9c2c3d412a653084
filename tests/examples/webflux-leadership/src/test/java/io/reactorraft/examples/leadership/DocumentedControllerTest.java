package io.reactorraft.examples.leadership;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.spring.test.TestRaftAutoConfiguration;
import io.reactorraft.testkit.TestRaft;
import io.reactorraft.testkit.internal.fixtures.NothingBlocks;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.http.MediaType;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/**
 * The pages for embedders show controllers and a state machine. They are compiled from the text of those pages and answer requests, and no
 * thread that must not block does.
 */
@Tag("campaign")
@Order(1)
@ExtendWith(NothingBlocks.class)
class DocumentedControllerTest {
    private static final Path PAGES = Path.of(System.getProperty("example.folder"), "../../docs/embedding");

    /** What the page about Spring Boot leaves to the reader. */
    private static final String ORDERS = """
            import io.reactorraft.*;
            import io.reactorraft.spring.JsonCodecs;
            import java.nio.ByteBuffer;
            import org.springframework.http.ResponseEntity;
            import org.springframework.web.bind.annotation.*;
            import reactor.core.publisher.*;

            record Order(String id) {}

            class OrderBook implements StateMachine<Order, Long> {
                private final Codec<Order> orders;
                private long count;

                OrderBook(JsonCodecs json) {
                    orders = json.strict(Order.class);
                }

                long count() {
                    return count;
                }

                public Codec<Order> commandCodec() {
                    return orders;
                }

                public Codec<Long> resultCodec() {
                    return Codec.int64();
                }

                public Long apply(Committed<Order> order) {
                    return ++count;
                }

                public Flux<ByteBuffer> snapshot() {
                    return Flux.just(Codec.int64().encode(count));
                }

                public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
                    return snapshot.doOnNext(buffer -> count = Codec.int64().decode(buffer)).then();
                }
            }

            """;

    /** A controller for the documented counter. The exception handler of the page about Spring Boot completes it. */
    private static final String COUNTER_ROUTES = """
            import io.reactorraft.*;
            import org.springframework.http.ResponseEntity;
            import org.springframework.web.bind.annotation.*;
            import reactor.core.publisher.Mono;

            @RestController
            record CounterController(RaftNode<Long, Long> node, Counter counter) {
                @PostMapping("/counter/{n}")
                Mono<Long> add(@PathVariable("n") long n) {
                    return node.propose(n).mapNotNull(Applied::result);
                }

                @GetMapping("/counter")
                Mono<Long> get() {
                    return node.read(counter::value);
                }
            """;

    /** Uses the table with an index, and the JSON machine. */
    private static final String USERS_AND_SEATS = """
            import io.reactorraft.*;
            import java.util.UUID;
            import org.springframework.web.bind.annotation.*;
            import reactor.core.publisher.Mono;

            @RestController
            record Routes(Users users, RaftNode<Seats.Reserve, Integer> node, Seats seats) {
                @PostMapping("/users/{id}/{email}")
                Mono<String> save(@PathVariable int id, @PathVariable String email) {
                    return users.save(new UUID(0, id), new Users.User("user" + id, email))
                            .thenReturn("saved")
                            .onErrorResume(RaftException.Rejected.class, no -> Mono.just(no.getMessage()));
                }

                @GetMapping("/users/{email}")
                Mono<String> find(@PathVariable String email) {
                    return users.find(email).map(Users.User::name).defaultIfEmpty("nobody");
                }

                @PostMapping("/seats/{name}")
                Mono<String> reserve(@PathVariable String name) {
                    return node.propose(new Seats.Reserve(name))
                            .map(Applied::result)
                            .zipWhen(seat -> node.read(seats::state), (seat, hall) -> seat + " of " + hall.guests());
                }
            }
            """;

    /** Fills more than two pages with coupons, of which every third is valid, and counts what the job leaves. */
    private static final String COUPONS = """
            import io.reactorraft.coordination.table.Tables;
            import java.time.Instant;
            import org.springframework.web.bind.annotation.*;
            import reactor.core.publisher.Mono;

            @RestController
            record Coupons(Tables tables) {
                @PostMapping("/purge")
                Mono<Long> purge() {
                    var coupons = tables.table("coupons", String.class, Purge.Coupon.class);
                    Mono<Void> fill = tables.execute(tx -> {
                        for (int i = 0; i < 1_200; i++) {
                            Instant expires = tx.now().plusSeconds(i % 3 == 0 ? 3_600 : -1);
                            tx.put(coupons, "code" + i, new Purge.Coupon(expires));
                        }
                    });
                    return fill.then(new Purge(tables).run()).then(coupons.list().count());
                }
            }
            """;

    private static final Duration SOON = Duration.ofSeconds(60);

    private static final ParameterizedTypeReference<ServerSentEvent<Map<String, Object>>> EVENTS =
            new ParameterizedTypeReference<>() {};

    @TempDir
    Path directory;

    @EnableAutoConfiguration
    static class Application {}

    @Test
    void theControllerAnswersAsItsPageSays() throws Exception {
        write("Counter", programNamed("Counter", "state-machines.md"));
        String orders = programNamed("Orders", "spring-boot.md");
        write("CounterController", COUNTER_ROUTES + orders.substring(orders.indexOf("@ExceptionHandler")));
        compile("Counter", "CounterController");
        try (URLClassLoader shown = new URLClassLoader(
                        new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
                ConfigurableApplicationContext application =
                        application(shown.loadClass("Counter"), shown.loadClass("CounterController"))) {
            WebClient http = WebClient.create(
                    "http://localhost:" + application.getEnvironment().getProperty("local.server.port"));
            assertThat(answer(http.post().uri("/counter/5"))).isEqualTo("200 5");
            assertThat(answer(http.post().uri("/counter/2"))).isEqualTo("200 7");
            assertThat(answer(http.get().uri("/counter"))).isEqualTo("200 7");
            assertThat(answer(http.post().uri("/counter/-1"))).isEqualTo("422 only up");
            application.getBean(TestRaft.class).loseLeadership();
            assertThat(answer(http.post().uri("/counter/1"))).startsWith("503 ");
        }
    }

    @Test
    void theControllerOfTheSpringPageNeverAnswers500() throws Exception {
        write("Orders", ORDERS + programNamed("Orders", "spring-boot.md"));
        compile("Orders");
        try (URLClassLoader shown = new URLClassLoader(
                        new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
                ConfigurableApplicationContext application =
                        application(shown.loadClass("OrderBook"), shown.loadClass("Orders"))) {
            WebClient http = WebClient.create(
                    "http://localhost:" + application.getEnvironment().getProperty("local.server.port"));
            TestRaft raft = application.getBean(TestRaft.class);
            WebClient.RequestHeadersSpec<?> add = http.post()
                    .uri("/orders")
                    .contentType(MediaType.APPLICATION_JSON)
                    .bodyValue("{\"id\":\"a\"}");
            WebClient.RequestHeadersSpec<?> count = http.get().uri("/orders/count");
            assertThat(answer(add)).isEqualTo("200 1");
            assertThat(answer(count)).isEqualTo("200 1");
            raft.loseNextAnswer();
            assertThat(answer(add)).startsWith("504 ");
            raft.loseLeadership();
            assertThat(answer(add)).startsWith("503 ");
            assertThat(answer(count)).startsWith("503 ");
        }
    }

    @Test
    @SuppressWarnings("unchecked")
    void theEventsForABrowserResumeAndEndWithTheNode() throws Exception {
        write("Counter", programNamed("Counter", "state-machines.md"));
        write("CounterEvents", programNamed("CounterEvents", "commits.md"));
        compile("Counter", "CounterEvents");
        try (URLClassLoader shown = new URLClassLoader(
                        new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
                ConfigurableApplicationContext application =
                        application(shown.loadClass("Counter"), shown.loadClass("CounterEvents"))) {
            WebClient http = WebClient.create(
                    "http://localhost:" + application.getEnvironment().getProperty("local.server.port") + "/events");
            RaftNode<Long, Long> node = application.getBean(RaftNode.class);
            List<String> ids = Flux.just(5L, 2L)
                    .concatMap(node::proposeAt)
                    .map(written -> written.position().toString())
                    .toStream()
                    .toList();
            assertThat(events(http.get()).blockFirst(SOON)).startsWith("reset 7 ");
            assertThat(events(resuming(http, "0123456789abcdef-1")).blockFirst(SOON))
                    .startsWith("reset 7 ");
            assertThat(answer(resuming(http, "17"))).startsWith("400 ");
            application.getBean(TestRaft.class).loseLeadership();
            assertThat(http.get().retrieve().bodyToFlux(EVENTS).blockFirst(SOON))
                    .as("what a new browser gets without a leader")
                    .extracting(ServerSentEvent::comment)
                    .isEqualTo("alive");
            events(resuming(http, ids.get(0)))
                    .as(StepVerifier::create)
                    .expectNext("next 2 " + ids.get(1))
                    .then(() -> node.stop().block(SOON))
                    .expectComplete()
                    .verify(SOON);
        }
    }

    @Test
    void theIndexStaysUniqueAndTheJsonMachineReserves() throws Exception {
        write("Users", programNamed("Users", "tables.md"));
        write("Seats", programNamed("Seats", "state-machines.md"));
        write("Routes", USERS_AND_SEATS);
        compile("Users", "Seats", "Routes");
        try (URLClassLoader shown = new URLClassLoader(
                        new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
                ConfigurableApplicationContext application =
                        application(shown.loadClass("Users"), shown.loadClass("Seats"), shown.loadClass("Routes"))) {
            WebClient http = WebClient.create(
                    "http://localhost:" + application.getEnvironment().getProperty("local.server.port"));
            assertThat(answer(http.post().uri("/users/1/old"))).isEqualTo("200 saved");
            assertThat(answer(http.post().uri("/users/2/old"))).isEqualTo("200 the address is in use");
            assertThat(answer(http.post().uri("/users/1/new"))).isEqualTo("200 saved");
            assertThat(answer(http.get().uri("/users/old"))).isEqualTo("200 nobody");
            assertThat(answer(http.get().uri("/users/new"))).isEqualTo("200 user1");

            assertThat(answer(http.post().uri("/seats/Ada"))).isEqualTo("200 1 of {1=Ada}");
        }
    }

    @Test
    void theJobPurgesEveryPage() throws Exception {
        write("Purge", programNamed("Purge", "tables.md"));
        write("Coupons", COUPONS);
        compile("Purge", "Coupons");
        try (URLClassLoader shown = new URLClassLoader(
                        new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
                ConfigurableApplicationContext application = application(shown.loadClass("Coupons"))) {
            Class<?> coupon = shown.loadClass("Purge$Coupon");
            application.getBean(Tables.class).table("coupons", String.class, coupon);
            WebClient http = WebClient.create(
                    "http://localhost:" + application.getEnvironment().getProperty("local.server.port"));
            assertThat(answer(http.post().uri("/purge"))).isEqualTo("200 400");
        }
    }

    private static WebClient.RequestHeadersSpec<?> resuming(WebClient http, String id) {
        return http.get().accept(MediaType.TEXT_EVENT_STREAM).header("Last-Event-ID", id);
    }

    private static Flux<String> events(WebClient.RequestHeadersSpec<?> request) {
        return request.retrieve()
                .bodyToFlux(EVENTS)
                .filter(event -> event.data() != null)
                .map(event -> event.event() + " "
                        + requireNonNull(event.data()).get("reset".equals(event.event()) ? "state" : "command") + " "
                        + event.id());
    }

    @Test
    void aThreadThatBlocksIsSeen() {
        Mono.fromCallable(() -> {
                    TimeUnit.MILLISECONDS.sleep(1);
                    return true;
                })
                .subscribeOn(Schedulers.parallel())
                .block(SOON);
        assertThat(NothingBlocks.seen()).anyMatch(seen -> seen.startsWith("parallel-"));
    }

    private static String answer(WebClient.RequestHeadersSpec<?> request) {
        return String.valueOf(request.exchangeToMono(response -> response.bodyToMono(String.class)
                        .defaultIfEmpty("")
                        .map(body -> response.statusCode().value() + " " + body))
                .block(SOON));
    }

    private static ConfigurableApplicationContext application(Class<?>... beans) {
        return new SpringApplicationBuilder(Application.class, TestRaftAutoConfiguration.class)
                .web(WebApplicationType.REACTIVE)
                .initializers(
                        (GenericApplicationContext context) -> Stream.of(beans).forEach(context::registerBean))
                .run("--server.port=0", "--reactor-raft.id=n1");
    }

    private void compile(String... names) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter said = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            List<Path> sources = Stream.of(names).map(this::source).toList();
            String classes = System.getProperty("java.class.path");
            boolean done = compiler.getTask(
                            said,
                            files,
                            null,
                            List.of("-d", directory.toString(), "-cp", classes, "-parameters"),
                            null,
                            files.getJavaFileObjectsFromPaths(sources))
                    .call();
            assertThat(done).as(said.toString()).isTrue();
        }
    }

    private Path source(String name) {
        return directory.resolve(name + ".java");
    }

    private void write(String name, String program) throws IOException {
        Files.writeString(source(name), program);
    }

    /** The Java block of this page that declares this class. */
    private static String programNamed(String name, String page) throws IOException {
        Matcher blocks =
                Pattern.compile("```java\n(.*?)```", Pattern.DOTALL).matcher(Files.readString(PAGES.resolve(page)));
        while (blocks.find()) {
            if (Pattern.compile("(class|record) " + name + "\\b")
                    .matcher(blocks.group(1))
                    .find()) {
                return blocks.group(1);
            }
        }
        throw new AssertionError(page + " shows no program " + name);
    }
}
