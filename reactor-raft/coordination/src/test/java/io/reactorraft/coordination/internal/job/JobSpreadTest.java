package io.reactorraft.coordination.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.CoordinationAdmin.HeldName;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.ModelGroup;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.coordination.internal.state.CoordinationState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Jobs spread over the instances between their runs, in virtual time. */
class JobSpreadTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3", "n4", "n5");
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final JobWorld world =
            new JobWorld(new SplittableRandom(1), CoordinationState::apply, ModelGroup.BEGIN, Duration.ofSeconds(15));
    private final JobInstance operator = world.start("operator", Duration.ZERO);

    JobSpreadTest() {
        world.group().calmDown();
    }

    @Test
    @Tag("slow")
    void aMinuteAfterARolloutThirtyJobsAreSpreadAndThenNoneMoves() {
        start("n1"); // gets all
        world.pass(Duration.ofSeconds(5));
        IDS.subList(1, IDS.size()).forEach(this::start);
        for (String id : IDS) {
            world.pass(Duration.ofSeconds(10));
            world.stop(world.running().getOrDefault(id, operator), () -> start(id));
        }
        world.pass(MINUTE);
        Map<String, Long> tokens = tokens();

        assertThat(counts())
                .containsOnlyKeys(IDS)
                .allSatisfy((id, count) -> assertThat(count).isEqualTo(6));
        world.pass(MINUTE);
        assertThat(tokens()).isEqualTo(tokens);
        assertThat(world.await(operator.coordination().admin().jobs()).items()).allSatisfy(job -> {
            assertThat(job.counts().succeeded()).isGreaterThan(10);
            assertThat(job.counts().brokenOff() + job.counts().missed()).isZero();
        });
    }

    @Test
    void otherWorkUnderALeadershipAndAnOpenRunKeepTheirPlace() {
        JobInstance first = world.start("n1", Duration.ZERO);
        List<String> names = List.of("pinned 1", "pinned 2", "running 1", "running 2");
        names.forEach(name -> schedule(first, name, name.startsWith("running") ? Mono.never() : Mono.empty()));
        List.of("pinned 1", "pinned 2", "role")
                .forEach(name -> first.coordination()
                        .leadership(name)
                        .whileLeader(grant -> Flux.never())
                        .subscribe());
        world.pass(Duration.ofSeconds(15));
        Map<String, Long> tokens = tokens();
        JobInstance second = world.start("n2", Duration.ZERO);
        names.forEach(name -> schedule(second, name, Mono.empty()));
        second.coordination()
                .leadership("role")
                .whileLeader(grant -> Flux.never())
                .subscribe();
        world.pass(MINUTE);

        assertThat(tokens()).hasSize(5).isEqualTo(tokens);
    }

    /** Some jobs run almost without a pause. */
    private void start(String id) {
        JobInstance instance = world.start(id, Duration.ZERO);
        IntStream.range(0, 30).forEach(number -> {
            Duration takes = Duration.ofSeconds(number % 3 == 0 ? 6 : 0);
            Schedule schedule = number % 3 == 0
                    ? Schedule.fixedDelay(Duration.ofMillis(1), Duration.ZERO)
                    : JobTest.every(Duration.ofSeconds(10));
            instance.schedule(Job.of("job " + number, schedule), firing -> instance.delay(takes));
        });
    }

    private static void schedule(JobInstance instance, String name, Mono<Void> work) {
        instance.schedule(Job.of(name, JobTest.every(Duration.ofSeconds(10))), firing -> work);
    }

    private List<HeldName> leaderships() {
        return world.await(operator.coordination().admin().leaderships()).items();
    }

    private Map<String, Long> tokens() {
        return leaderships().stream().collect(Collectors.toMap(HeldName::name, HeldName::fencingToken));
    }

    private Map<String, Long> counts() {
        return leaderships().stream()
                .collect(Collectors.groupingBy(held -> held.holder().instance(), Collectors.counting()));
    }
}
