package io.reactorraft.coordination.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.ManualScheduler;
import io.reactorraft.coordination.ModelGroup;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.coordination.Wiring;
import io.reactorraft.coordination.internal.replica.ReplicaBackend;
import io.reactorraft.coordination.internal.session.LockOwner;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.RunOutcome;
import io.reactorraft.coordination.proto.StoredJob;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** One run whose thread and the owner's thread judge the session differently, in virtual time. */
class JobRunTest {
    private static final Duration SESSION_TIME = Duration.ofSeconds(15);

    private final JobWorld world =
            new JobWorld(new SplittableRandom(1), CoordinationState::apply, ModelGroup.BEGIN, SESSION_TIME);
    private final ManualScheduler threads = world.group().time();
    private final Workers workers = new Workers(threads, threads, this::nanoTime);
    private final List<Firing> firings = new ArrayList<>();
    private boolean seesTrustRunOut;

    /** After a pause, the owner's thread may find a confirmed heartbeat, and keep a session that the run has just found untrusted. */
    @Test
    void aRunThatFindsItsSessionUntrustedIsBrokenOffThoughTheSessionGoesOn() {
        world.group().calmDown();
        world.start("other", Duration.ZERO);
        ReplicaBackend backend = new ReplicaBackend(world.group().join("a"), workers, SESSION_TIME).start();
        LockOwner owner = new LockOwner(backend, workers, SESSION_TIME, LockOwner.MAX_REQUESTS);
        world.pass(Duration.ofSeconds(1));
        owner.start();
        JobLink link = new JobLink(
                "job",
                backend,
                new JobCommands(backend, workers),
                new JobChanges(backend, new JobThread(workers)),
                new LateOutcomes(owner, workers, backend.ended(), LateOutcomes.MAX_KEPT),
                workers);
        JobPlan plan =
                new JobPlan(Wiring.specOf(Job.of("job", Schedule.fixedRate(Duration.ofHours(1), Duration.ZERO))));
        long now = world.now().toEpochMilli();
        StoredJob known = Objects.requireNonNull(
                world.await(link.send(plan.create(now, now, null))).job());
        JobEvents events = new JobEvents("job", event -> seesTrustRunOut = event.kind() == JobEvent.Kind.BEGAN);

        CompletableFuture<JobLink.Reply> reply = new JobRun(
                        plan, owner, workers, link, events, firing -> Mono.fromRunnable(() -> firings.add(firing)))
                .start(known, () -> plan.next(known, new JobPlan.Moment(now, false, OptionalLong.empty())))
                .toFuture();
        world.pass(SESSION_TIME.multipliedBy(4));

        assertThat(firings).isEmpty();
        assertThat(reply).isCompleted();
        assertThat(Objects.requireNonNull(reply.join().job()).getLast().getOutcome())
                .isEqualTo(RunOutcome.RUN_BROKEN_OFF);
    }

    /** Is far ahead from the claim until the tasks of that moment have run. */
    private long nanoTime() {
        if (!seesTrustRunOut) {
            return world.group().now();
        }
        world.group().after(Duration.ofNanos(1), () -> seesTrustRunOut = false);
        return world.group().now() + SESSION_TIME.toNanos();
    }
}
