package io.reactorraft.coordination.internal.job;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.CoordinationAdmin;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.JobEvent.Kind;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.coordination.internal.state.CoordinationState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;

/** A calm group with an operator, half a minute before noon. Times are seconds from noon. The job under test is named "job". */
abstract class JobCases {
    static final Job EACH_MINUTE = Job.of("job", JobTest.every(Duration.ofMinutes(1)));
    static final Job HOURLY = Job.of("job", JobTest.every(Duration.ofHours(1)));
    private static final Instant NOON = Instant.parse("2026-05-04T12:00:00Z");

    final JobWorld world = new JobWorld(new SplittableRandom(1), CoordinationState::apply, at(-30), seconds(15));
    final List<Firing> firings = new ArrayList<>();

    /** Where and when each run began, as "a@60". */
    final List<String> calls = new ArrayList<>();

    Function<Firing, Publisher<?>> work = firing -> Mono.empty();

    JobCases() {
        world.group().calmDown();
        startMajority();
    }

    final void startMajority() {
        start("idle");
        start("operator");
    }

    final JobInstance start(String id) {
        return world.start(id, Duration.ZERO);
    }

    final JobInstance start(String id, Job job) {
        return schedule(start(id), job);
    }

    final JobInstance schedule(JobInstance instance, Job job) {
        instance.schedule(job, firing -> {
            firings.add(firing);
            calls.add(instance.id() + "@" + (world.now().getEpochSecond() - NOON.getEpochSecond()));
            return work.apply(firing);
        });
        return instance;
    }

    final void stop(JobInstance instance) {
        world.await(Mono.create(sink -> world.stop(instance, sink::success)));
    }

    final void passUntil(long second) {
        world.passUntil(at(second));
    }

    final Coordination operator() {
        return Objects.requireNonNull(world.running().get("operator")).coordination();
    }

    final CoordinationAdmin admin() {
        return operator().admin();
    }

    final JobStatus status() {
        return world.await(admin().jobs()).items().stream()
                .filter(each -> each.id().equals("job"))
                .findAny()
                .orElseThrow();
    }

    final List<Instant> times() {
        return firings.stream().map(Firing::scheduledTime).toList();
    }

    final List<JobEvent> events(Kind kind) {
        return world.events().stream().filter(event -> event.kind() == kind).toList();
    }

    static Instant at(long second) {
        return NOON.plusSeconds(second);
    }

    static Duration seconds(long count) {
        return Duration.ofSeconds(count);
    }
}
