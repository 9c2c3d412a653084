package io.reactorraft.coordination.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.Discovery;
import io.reactorraft.Leadership;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.coordination.Wiring;
import io.reactorraft.coordination.internal.replica.PartGroup;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.internal.node.NodeFactory;
import io.reactorraft.spi.GroupStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import io.reactorraft.testkit.internal.processes.VirtualInstance;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** One instance after another, in virtual time. Only the store passes from each to the next. */
class JobsInAStoreTest {

    private static final String GROUP = "simulated/default";
    private static final Schedule DAILY = Schedule.fixedRate(Duration.ofDays(1), Duration.ZERO);
    private static final Codec<String> TEXT = Codec.of(
            text -> StandardCharsets.UTF_8.encode(text),
            bytes -> StandardCharsets.UTF_8.decode(bytes).toString());

    private final SimulatedWorld world = new SimulatedWorld(1, null);
    private final InMemoryGroupStore store = new InMemoryGroupStore();
    private final List<JobEvent.Kind> events = new ArrayList<>();

    private boolean isAway;

    private GroupStore unlessAway() {
        return (GroupStore) Proxy.newProxyInstance(
                GroupStore.class.getClassLoader(), new Class<?>[] {GroupStore.class}, (proxy, method, arguments) -> {
                    if (isAway) {
                        throw new IllegalStateException("connection refused");
                    }
                    return method.invoke(store, arguments);
                });
    }

    private final class Replica {
        final SimulatedProcess process;
        final RaftNode<?, ?> node;
        final Coordination coordination;

        Replica(Duration skew) {
            process = world.newProcess("10.0.0.1:7001", skew.toMillis());
            node = VirtualInstance.create(
                    process,
                    new VirtualInstance.Settings(
                            Discovery.inStore(unlessAway()),
                            Map.of(),
                            RaftConfig.defaults(),
                            Duration.ofSeconds(40),
                            5,
                            RaftMetrics.NONE),
                    NodeFactory.noStateMachine(),
                    Map.of("coordination", Coordination.state()),
                    () -> new InMemoryLogStore(process.newDisk()));
            coordination = Wiring.start(
                    new PartGroup(node),
                    new Workers(process.newThread(), process.newThread(), process.newThread(), process::nanoTime),
                    Limits.DEFAULT_SESSION_TIME);
            await(node.start());
        }

        Replica schedule(int jobs, Mono<Void> work) {
            for (int i = 0; i < jobs; i++) {
                run(Job.of("job-" + i, DAILY), work);
            }
            return this;
        }

        void run(Job job, Mono<Void> work) {
            coordination
                    .schedule(job.ownedWhile(node.leadership().map(Leadership::leading)), firing -> work)
                    .subscribe(event -> events.add(event.kind()));
        }

        long token() {
            return await(coordination.lock("stock").hold(grant -> Mono.just(grant.fence())));
        }
    }

    private <T> T await(Mono<T> request) {
        CompletableFuture<T> outcome = request.toFuture();
        passUntil(outcome::isDone);
        assertThat(outcome).isDone();
        return outcome.join();
    }

    /** For a minute at most. */
    private void passUntil(BooleanSupplier reached) {
        long limit = world.now() + TimeUnit.MINUTES.toNanos(1);
        boolean goesOn = true;
        while (goesOn && !reached.getAsBoolean()) {
            goesOn = world.step(limit);
        }
        assertThat(world.report(1).violation()).isNull();
    }

    private int count(JobEvent.Kind kind) {
        return Collections.frequency(events, kind);
    }

    /** The claims of 2,000 jobs exceed what the record may hold. */
    @ParameterizedTest
    @Tag("slow")
    @ValueSource(ints = {1, 2_000})
    void aRunThatACrashBreaksOffIsReportedAndNotRepeated(int jobs) {
        Replica first = new Replica(Duration.ZERO).schedule(jobs, Mono.never());
        passUntil(() -> count(JobEvent.Kind.BEGAN) == jobs);
        first.process.kill();
        assertThat(await(store.read(GROUP, "group")).value().remaining()).isLessThan(129 << 10);
        events.clear();

        new Replica(Duration.ZERO).schedule(jobs, Mono.empty());
        passUntil(() -> false);

        assertThat(events).hasSize(jobs).containsOnly(JobEvent.Kind.BROKEN_OFF);
    }

    @ParameterizedTest
    @CsvSource({"3600, BEGAN", "5, MISSED"})
    void aFirstFiringDuringTheTakeoverIsNotUnknown(int maxLateness, JobEvent.Kind outcome) {
        Replica first = new Replica(Duration.ZERO);
        first.token();
        first.process.kill();

        Replica next = new Replica(Duration.ZERO);
        Instant due = next.process.wallClock().instant().plusSeconds(2).truncatedTo(ChronoUnit.SECONDS);
        next.run(
                Job.of("new", Schedule.of("once", after -> after.isBefore(due) ? due : null))
                        .maxLateness(Duration.ofSeconds(maxLateness)),
                Mono.never());
        passUntil(() -> false);

        assertThat(events).containsExactly(outcome);
    }

    @Test
    void aResetKeepsJobsAndTokensAlsoWithAClockThatIsBehind() {
        Replica first = new Replica(Duration.ZERO).schedule(1, Mono.empty());
        passUntil(() -> count(JobEvent.Kind.SUCCEEDED) == 1);
        long token = first.token();
        await(first.coordination.admin().pause("job-0"));
        await(first.node.stop());
        first.process.kill();
        await(store.names(GROUP)
                .filter(name -> name.startsWith("state-"))
                .concatMap(name -> store.remove(GROUP, name))
                .then());

        Replica next = new Replica(Duration.ofHours(-1));

        assertThat(next.token()).isGreaterThan(token);
        assertThat(await(next.coordination.admin().jobs()).items())
                .singleElement()
                .matches(JobStatus::paused);
    }

    @Test
    @Tag("slow")
    void aFiringJustAfterTheStoreHasGoneAwayRunsOnItsReturn() {
        Replica replica = new Replica(Duration.ZERO);
        replica.run(Job.of("nightly", Schedule.fixedRate(Duration.ofDays(1), Duration.ofSeconds(63))), Mono.empty());
        passUntil(() -> false);

        isAway = true;
        passUntil(() -> false);
        assertThat(events).isEmpty();
        isAway = false;
        passUntil(() -> false);

        assertThat(events).containsExactly(JobEvent.Kind.BEGAN, JobEvent.Kind.SUCCEEDED);
    }

    @ParameterizedTest
    @CsvSource({"12, SUCCEEDED", "20, BROKEN_OFF"})
    void anOutageCancelsARunOnlyWithItsSession(int outageSeconds, JobEvent.Kind outcome) {
        Replica replica = new Replica(Duration.ZERO);
        replica.schedule(1, Mono.create(sink -> replica.process.after(TimeUnit.SECONDS.toNanos(30), sink::success)));
        passUntil(() -> !events.isEmpty());
        isAway = true;
        world.after(TimeUnit.SECONDS.toNanos(outageSeconds), () -> isAway = false);
        passUntil(() -> false);

        assertThat(events).containsExactly(JobEvent.Kind.BEGAN, outcome);
    }

    @Test
    void aRunThatFailsDuringALongOutageIsRetried() {
        Replica replica = new Replica(Duration.ZERO);
        replica.run(Job.of("nightly", DAILY).retries(1, Duration.ofSeconds(1)), Mono.defer(() -> {
            if (count(JobEvent.Kind.FAILED) > 0) {
                return Mono.empty();
            }
            isAway = true;
            return Mono.create(sink -> replica.process.after(
                    TimeUnit.SECONDS.toNanos(10), () -> sink.error(new IllegalStateException("no connection"))));
        }));
        passUntil(() -> false);
        isAway = false;
        passUntil(() -> false);

        assertThat(events)
                .containsExactly(
                        JobEvent.Kind.BEGAN, JobEvent.Kind.FAILED, JobEvent.Kind.BEGAN, JobEvent.Kind.SUCCEEDED);
    }

    @Test
    void aHolderIsToldThatTheStoreHasCostItsLock() {
        CompletableFuture<Object> held = new Replica(Duration.ZERO)
                .coordination
                .lock("stock")
                .hold(grant -> Mono.never())
                .toFuture();
        passUntil(() -> false);

        isAway = true;
        passUntil(held::isDone);

        assertThat(held)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("lease in the store: connection refused");
    }

    /** The file has the records of a killed instance: name, version and value. It never changes. */
    @Test
    void aGroupLoadsItsMapAndJobsFromAStoreInFormatOne() throws IOException {
        for (String line : Files.readAllLines(Path.of("src/test/resources/store-format-1.txt"))) {
            String[] words = line.split(" ", -1);
            await(store.replace(
                    GROUP,
                    words[0],
                    GroupStore.ABSENT,
                    new GroupStore.Versioned(
                            Long.parseLong(words[1]),
                            ByteBuffer.wrap(Base64.getDecoder().decode(words[2])))));
        }

        Replica next = new Replica(Duration.ofHours(1));
        await(next.node.ready());

        assertThat(await(next.coordination.map("settings", TEXT).get("colour")).value())
                .isEqualTo("green");
        assertThat(await(next.coordination.admin().jobs()).items())
                .hasSize(60)
                .allMatch(job -> job.counts().succeeded() == 1
                        && job.paused() == job.id().equals("job-0"));
    }
}
