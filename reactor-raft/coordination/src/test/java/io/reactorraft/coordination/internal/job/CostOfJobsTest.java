package io.reactorraft.coordination.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Discovery;
import io.reactorraft.Leadership;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.coordination.Wiring;
import io.reactorraft.coordination.internal.replica.PartGroup;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.internal.node.NodeFactory;
import io.reactorraft.spi.GroupStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import io.reactorraft.testkit.internal.processes.VirtualInstance;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The bytes that the jobs of one instance send to the store, in virtual time. */
class CostOfJobsTest {

    private static final int KIB = 1024;

    private final SimulatedWorld world = new SimulatedWorld(1, null);
    private final SimulatedProcess process = world.newProcess("10.0.0.1:7001", 0);
    private final Set<String> bases = new HashSet<>();
    private long sentBytes;
    private long runs;

    private final class MeteredStore implements GroupStore {
        private final InMemoryGroupStore records = new InMemoryGroupStore();

        @Override
        public Mono<Versioned> read(String group, String name) {
            return records.read(group, name);
        }

        @Override
        public Mono<Boolean> replace(String group, String name, long expectedVersion, Versioned next) {
            sentBytes += group.length() + name.length() + next.value().remaining();
            if (name.startsWith("claims-") && name.endsWith("-0")) {
                bases.add(name);
            }
            return records.replace(group, name, expectedVersion, next);
        }

        @Override
        public Flux<String> names(String group) {
            return records.names(group);
        }

        @Override
        public Mono<Void> remove(String group, String name) {
            return records.remove(group, name);
        }

        @Override
        public Mono<Instant> time() {
            return Mono.fromSupplier(process.wallClock()::instant);
        }
    }

    /** The jobs take turns, so many milliseconds apart. The first turn comes after {@code delay}. */
    private void start(int jobs, long millisApart, long runMillis, Duration delay) {
        RaftNode<?, ?> node = VirtualInstance.create(
                process,
                new VirtualInstance.Settings(
                        Discovery.inStore(new MeteredStore()),
                        Map.of(),
                        RaftConfig.defaults(),
                        Duration.ofSeconds(40),
                        5,
                        RaftMetrics.NONE),
                NodeFactory.noStateMachine(),
                Map.of("coordination", Coordination.state()),
                () -> new InMemoryLogStore(process.newDisk()));
        Coordination coordination = Wiring.start(
                new PartGroup(node),
                new Workers(process.newThread(), process.newThread(), process.newThread(), process::nanoTime),
                Limits.DEFAULT_SESSION_TIME);
        node.start().subscribe(null, error -> world.violation(error.toString()));
        Mono<Void> work = Mono.<Void>create(
                        sink -> process.after(TimeUnit.MILLISECONDS.toNanos(runMillis), sink::success))
                .doOnSuccess(done -> runs++);
        for (int job = 0; job < jobs; job++) {
            Schedule turns =
                    Schedule.fixedRate(Duration.ofMillis(jobs * millisApart), delay.plusMillis(job * millisApart));
            coordination
                    .schedule(
                            Job.of("sync-tenant-" + job, turns)
                                    .ownedWhile(node.leadership().map(Leadership::leading)),
                            firing -> work)
                    .subscribe(null, error -> world.violation(error.toString()));
        }
    }

    private void passUntil(Duration longest, BooleanSupplier reached) {
        long limit = world.now() + longest.toNanos();
        boolean goesOn = true;
        while (goesOn && !reached.getAsBoolean()) {
            goesOn = world.step(limit);
        }
        assertThat(world.report(1).violation()).isNull();
    }

    /** Measures from one new base of the claims to the next, so that the dearest write is part of the average. */
    @ParameterizedTest
    @Tag("slow")
    @CsvSource("500, 120, 100")
    void aRunSendsAtMost8KibWithTheRenewals(int jobs, long millisApart, long runMillis) {
        start(jobs, millisApart, runMillis, Duration.ofSeconds(30));
        passUntil(Duration.ofHours(1), () -> runs > 0);
        int before = bases.size();
        passUntil(Duration.ofHours(3), () -> bases.size() > before);
        long runsBefore = runs;
        long bytesBefore = sentBytes;
        passUntil(Duration.ofHours(3), () -> bases.size() > before + 1);

        assertThat(bases).hasSize(before + 2);
        assertThat((sentBytes - bytesBefore) / (runs - runsBefore)).isLessThanOrEqualTo(8 * KIB);
    }

    @FullCampaign
    @ParameterizedTest
    @CsvSource({"500, 3600, 2000", "5000, 12, 100", "5000, 720, 100", "5000, 3600, 2000"})
    void aRareRunOrARunAmongThousandsOfJobsSendsAtMost8Kib(int jobs, long millisApart, long runMillis) {
        aRunSendsAtMost8KibWithTheRenewals(jobs, millisApart, runMillis);
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource({"5, 60", "500, 20"})
    void anIdleGroupSendsAtMost1KibASecond(int jobs, int seconds) {
        start(jobs, 1_000, 0, Duration.ofDays(2));
        passUntil(Duration.ofSeconds(20), () -> false);
        sentBytes = 0;
        passUntil(Duration.ofSeconds(seconds), () -> false);

        assertThat(sentBytes / seconds).isPositive().isLessThanOrEqualTo(KIB);
    }

    /** An owner looks at each of its jobs once an hour, which changes the time at which the job was last seen. */
    @FullCampaign
    @ParameterizedTest
    @CsvSource("5000, 3800")
    void aGroupThatIsIdleForAnHourSendsAtMost1KibASecond(int jobs, int seconds) {
        anIdleGroupSendsAtMost1KibASecond(jobs, seconds);
    }
}
