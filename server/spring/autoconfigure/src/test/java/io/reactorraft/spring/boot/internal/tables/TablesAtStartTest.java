package io.reactorraft.spring.boot.internal.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.table.ShapeException;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftCoordinationAutoConfiguration;
import io.reactorraft.spring.boot.RaftJobsAutoConfiguration;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.internal.form.TestWithoutGroup;
import io.reactorraft.spring.boot.internal.tables.Hall.Released;
import io.reactorraft.spring.boot.internal.tables.Hall.Seat;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;

/** What the tables do to the start of an application, and the laptop mode that keeps them. */
@ExtendWith(OutputCaptureExtension.class)
class TablesAtStartTest {
    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        RaftAutoConfiguration.class,
        RaftCoordinationAutoConfiguration.class,
        RaftJobsAutoConfiguration.class
    })
    static class Application {}

    private static ConfigurableApplicationContext start(
            Consumer<GenericApplicationContext> beans, String... properties) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties("spring.main.banner-mode=off")
                .properties(properties)
                .initializers((GenericApplicationContext context) -> beans.accept(context))
                .run();
    }

    private static void hall(GenericApplicationContext context) {
        context.registerBean(Hall.class);
    }

    record RenamedSeat(String visitor) {}

    record NextRelease(Tables tables) implements ApplicationRunner {
        NextRelease {
            tables.table("seats", Integer.class, RenamedSeat.class);
        }

        @Override
        public void run(ApplicationArguments arguments) {
            throw new AssertionError("a runner has begun before the verification");
        }
    }

    @Test
    @Tag("slow")
    void aLaptopKeepsItsRowsAndRefusesAReleaseThatWouldLoseThem(@TempDir Path directory, CapturedOutput output) {
        String[] laptop = {
            "reactor-raft.standalone-dir=" + directory.resolve("my data"),
            "reactor-raft.discovery.database=true",
            "reactor-raft.ssl.bundle=production",
            "reactor-raft.listen=127.0.0.1:no-port"
        };
        try (ConfigurableApplicationContext first = start(TablesAtStartTest::hall, laptop)) {
            first.getBean(Hall.class).reserve(7, Duration.ofDays(1));

            assertThatThrownBy(() -> start(TablesAtStartTest::hall, laptop));
            assertThat(output).contains("Stop the other process, or set reactor-raft.standalone-dir");
        }

        assertThatThrownBy(() -> start(context -> context.registerBean(NextRelease.class), laptop))
                .isInstanceOf(TablesRefusedException.class)
                .hasCauseInstanceOf(ShapeException.class);
        assertThat(output.toString())
                .containsSubsequence("tables cannot be used", "guestName", "Action:", "No row has changed");

        try (ConfigurableApplicationContext again = start(TablesAtStartTest::hall, laptop)) {
            assertThat(again.getBean(Hall.class).seats().get(7).block(Soon.LIMIT))
                    .isEqualTo(new Seat("Ann"));
        }
    }

    record Seats(Table<Integer, Seat> table) {}

    private static Consumer<GenericApplicationContext> lazySeats(String name, String... retired) {
        return context -> context.registerBean(
                Seats.class,
                () -> {
                    Tables tables = context.getBean(Tables.class);
                    Stream.of(retired).forEach(tables::retire);
                    return new Seats(tables.table(name, Integer.class, Seat.class));
                },
                definition -> definition.setLazyInit(true));
    }

    @Test
    @Tag("slow")
    void aRenamedTableIsRefusedUntilItsOldNameIsRetired(@TempDir Path directory) {
        String laptop = "reactor-raft.standalone-dir=" + directory;
        try (ConfigurableApplicationContext first = start(lazySeats("old"), laptop)) {
            first.getBean(Seats.class).table().put(7, new Seat("Ann")).block(Soon.LIMIT);
        }

        assertThatThrownBy(() -> start(lazySeats("new"), laptop))
                .isInstanceOf(TablesRefusedException.class)
                .hasMessageContaining("retire(\"old\")");

        try (ConfigurableApplicationContext meant = start(lazySeats("new", "old"), laptop)) {
            meant.getBean(Seats.class).table().put(8, new Seat("Bob")).block(Soon.LIMIT);
        }
        try (ConfigurableApplicationContext rollback = start(lazySeats("old"), laptop)) {
            StepVerifier.create(rollback.getBean(Seats.class).table().get(7))
                    .expectNext(new Seat("Ann"))
                    .expectComplete()
                    .verify(Soon.LIMIT);
        }
    }

    @Test
    void aTestLeavesTheDirectoryOfTheLaptopAlone(@TempDir Path directory) {
        try (ConfigurableApplicationContext test = start(
                context -> {
                    hall(context);
                    TestWithoutGroup.addTo(context.getBeanFactory());
                },
                "reactor-raft.standalone-dir=" + directory)) {
            test.getBean(Hall.class).reserve(7, Duration.ofDays(1));
            assertThat(directory).isEmptyDirectory();
        }
    }

    /** Waits for its timer to be overdue, which it could not become if timers ran already. */
    record Importer(Hall hall, Tables tables) implements ApplicationRunner {
        @Override
        public void run(ApplicationArguments arguments) throws Exception {
            hall.reserve(7, Duration.ZERO);
            Soon.until(
                    "the timer is overdue",
                    () -> tables.admin()
                            .status()
                            .blockOptional(Soon.LIMIT)
                            .filter(status -> status.timers().delay().toMillis() > 500)
                            .isPresent());
            assertThat(hall.seats().get(7).block(Soon.LIMIT)).isNotNull();
        }
    }

    @Test
    void timersOfAFixedMemberWaitForTheRunners(@TempDir Path directory) throws Exception {
        try (ConfigurableApplicationContext member = start(
                context -> {
                    hall(context);
                    context.registerBean(Importer.class);
                },
                "reactor-raft.id=n1",
                "reactor-raft.members=n1=127.0.0.1:" + FreePorts.one(),
                "reactor-raft.data-dir=" + directory)) {
            Soon.until("the event", () -> member.getBean(Hall.class).delivered().contains(new Released(7)));
        }
    }

    @Test
    @Tag("slow")
    void aRolloutContinuesWhileAMemberLacksTheRulesOfTables(@TempDir Path directory, CapturedOutput output)
            throws Exception {
        String members = "n1=127.0.0.1:" + FreePorts.one() + ",n2=127.0.0.1:" + FreePorts.one();
        IntFunction<RaftNode<?, ?>> other = version -> RaftNode.builder("n2")
                .members(members.split(",", -1))
                .dataDir(directory.resolve("n2"))
                .part("coordination", new CoordinationState(version))
                .build();
        RaftNode<?, ?> old = other.apply(5);
        RaftNode<?, ?> upgraded = other.apply(6);
        old.start().block(Soon.LIMIT);
        try (ConfigurableApplicationContext member = start(
                TablesAtStartTest::hall,
                "reactor-raft.id=n1",
                "reactor-raft.members=" + members,
                "reactor-raft.data-dir=" + directory.resolve("n1"))) {
            assertThat(output).containsPattern("compared later: .*version 6");

            old.stop().then(upgraded.start()).block(Soon.LIMIT);

            TablesWatch watch = member.getBean(TablesWatch.class);
            Soon.until(
                    "the table is recorded",
                    () -> Optional.ofNullable(watch.latest())
                            .filter(status -> status.rows().containsKey("seats"))
                            .isPresent());
        } finally {
            old.stop().then(upgraded.stop()).block(Soon.LIMIT);
        }
    }

    @Test
    @Tag("slow")
    void staleReadsAndTheStatusDoNotWaitForTheFirstLeader(@TempDir Path directory) throws Exception {
        String members = "n1=127.0.0.1:" + FreePorts.one() + ",n2=127.0.0.1:" + FreePorts.one();
        String[] own = {
            "reactor-raft.id=n1", "reactor-raft.members=" + members, "reactor-raft.data-dir=" + directory.resolve("n1")
        };
        Supplier<RaftNode<?, ?>> other = () -> RaftNode.builder("n2")
                .members(members.split(",", -1))
                .dataDir(directory.resolve("n2"))
                .part("coordination", new CoordinationState())
                .build();
        RaftNode<?, ?> first = other.get();
        first.start().block(Soon.LIMIT);
        try (ConfigurableApplicationContext member = start(lazySeats("seats"), own)) {
            Table<Integer, Seat> seats = member.getBean(Seats.class).table();
            // The second write makes the commit of the first durable.
            seats.put(7, new Seat("Ann")).then(seats.put(8, new Seat("Bob"))).block(Soon.LIMIT);
        } finally {
            first.stop().block(Soon.LIMIT);
        }

        CompletableFuture<ConfigurableApplicationContext> waiting = new CompletableFuture<>();
        ApplicationListener<ApplicationStartedEvent> started = event -> waiting.complete(event.getApplicationContext());
        CompletableFuture<ConfigurableApplicationContext> ready = CompletableFuture.supplyAsync(
                () -> start(lazySeats("seats").andThen(context -> context.addApplicationListener(started)), own),
                Thread::startVirtualThread);
        RaftNode<?, ?> returning = other.get();
        try (ConfigurableApplicationContext alone = waiting.get(Soon.LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            Tables tables = alone.getBean(Tables.class);
            Table<Integer, Seat> seats = alone.getBean(Seats.class).table();
            Soon.until(
                    "the log is applied",
                    () -> tables.admin()
                            .status()
                            .blockOptional(Soon.LIMIT)
                            .filter(status -> status.rows().getOrDefault("seats", 0) > 0)
                            .isPresent());
            StepVerifier.create(tables.read(
                            Consistency.STALE, view -> view.get(seats, 7).orElseThrow()))
                    .expectNext(new Seat("Ann"))
                    .expectComplete()
                    .verify(Soon.LIMIT);
            assertThat(ready).isNotDone();

            returning.start().block(Soon.LIMIT);
            assertThat(ready).succeedsWithin(Soon.LIMIT);
        } finally {
            returning.stop().block(Soon.LIMIT);
        }
    }

    @Test
    void aChangeOfLeaderDoesNotHideARefusal() {
        AtomicInteger attempts = new AtomicInteger();
        Mono<Void> verify = Mono.error(() -> attempts.getAndIncrement() == 0
                ? new RaftException.NotLeader("no leader is known", null)
                : new ShapeException("a property is gone", null));

        assertThatThrownBy(() -> new FirstVerification().await(verify, Mono.never(), Soon.LIMIT))
                .isInstanceOf(TablesRefusedException.class)
                .hasMessageContaining("a property is gone");
    }

    @Test
    void aSilentGroupIsAskedAgainInTheBackgroundUntilTheEnd(CapturedOutput output) throws Exception {
        Sinks.Empty<Void> first = Sinks.empty();
        AtomicInteger attempts = new AtomicInteger();
        FirstVerification refused = new FirstVerification();
        refused.await(
                Mono.defer(() -> attempts.getAndIncrement() == 0
                        ? first.asMono()
                        : Mono.error(new ShapeException("a property is gone", null))),
                Mono.never(),
                Duration.ZERO);
        first.tryEmitError(new RaftException.NotLeader("no leader is known", null));
        Soon.until("the refusal is logged", () -> output.toString().contains("has started, but its tables"));
        assertThat(refused.isRefused()).isTrue();

        Sinks.Empty<Void> end = Sinks.empty();
        CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
        new FirstVerification()
                .await(Mono.<Void>never().doOnCancel(() -> cancelled.complete(true)), end.asMono(), Duration.ZERO);
        end.tryEmitEmpty();
        assertThat(cancelled).isCompleted();
    }
}
