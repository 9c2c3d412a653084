package io.reactorraft.coordination.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.JobRules;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** A failed run is tried again if the job asks for it. */
class JobRetryTest extends JobCases {
    private static final Job TWICE = EACH_MINUTE.retries(2, seconds(10));
    private static final Mono<Void> FAILURE = Mono.error(new IllegalStateException("planned"));

    JobRetryTest() {
        work = firing -> FAILURE;
    }

    @Test
    void eachFiringIsTriedSoOftenWithTheDelayBetween() {
        start("a", TWICE);
        passUntil(75);

        assertThat(calls).containsExactly("a@0", "a@10", "a@20", "a@60", "a@70");
        assertThat(firings).extracting(Firing::attempt).containsExactly(1, 2, 3, 1, 2);
        assertThat(times()).containsExactly(at(0), at(0), at(0), at(60), at(60));
    }

    @Test
    void laterFiringsWaitForARetryAndASuccessEndsTheRetries() {
        work = firing -> firings.size() == 1 ? FAILURE : Mono.empty();
        start("a", EACH_MINUTE.retries(5, seconds(70)));
        passUntil(150);

        assertThat(calls).containsExactly("a@0", "a@70", "a@70", "a@120");
        assertThat(times()).containsExactly(at(0), at(0), at(60), at(120));
    }

    @Test
    void theGroupIsToldWhenARetryIsPlannedAndAReplicaThatMissedItLearnsIt() {
        start("a", HOURLY.retries(1, seconds(1_200)));
        passUntil(5);
        CoordinationState replica = new CoordinationState();
        world.group().log().forEach(replica::apply);
        assertThat(plannedRetry(replica)).isBetween(at(1_200), at(1_201));

        CoordinationState restarted = new CoordinationState();
        restarted.restore(replica.snapshot()).block();
        int applied = world.group().log().size();
        passUntil(70);
        world.group().log().stream().skip(applied).forEach(restarted::apply);
        assertThat(plannedRetry(restarted)).isEqualTo(plannedRetry(replica));

        applied = world.group().log().size();
        passUntil(1_205);
        world.group().log().stream().skip(applied).forEach(restarted::apply);
        assertThat(calls).containsExactly("a@0", "a@1200");
        assertThat(plannedRetry(restarted)).as("after the last retry").isEqualTo(Instant.EPOCH);
    }

    private static Instant plannedRetry(CoordinationState state) {
        return Instant.ofEpochMilli(
                state.jobs().plannedRetry(state.jobs().all().firstEntry().getValue()));
    }

    @Test
    void theNextOwnerGoesOnCounting() {
        JobInstance first = start("a", TWICE);
        passUntil(12);
        start("b", TWICE);
        stop(first);
        passUntil(55);

        assertThat(calls).containsExactly("a@0", "a@10", "b@20");
    }

    @Test
    void retriesAndRepeatsAreCountedApart() {
        work = firing -> firing.attempt() % 2 == 1 ? FAILURE : Mono.error(new CancellationException());
        start("a", TWICE.repeats(1));
        passUntil(55);

        assertThat(calls).containsExactly("a@0", "a@10", "a@10", "a@20");
        assertThat(status().counts()).isEqualTo(new JobStatus.Counts(0, 2, 2, 0, 0, 0, 0));
    }

    @Test
    void aPauseEndsTheRetries() {
        start("a", TWICE);
        passUntil(5);
        world.await(admin().pause("job").then(admin().resume("job")));
        passUntil(65);

        assertThat(calls).containsExactly("a@0", "a@60");
    }

    @Test
    void aRetryThatWouldBeTooLateIsLeftOut() {
        Job job = TWICE.maxLateness(seconds(5));
        JobInstance first = start("a", job);
        passUntil(5);
        stop(first);
        passUntil(30);
        start("b", job);
        passUntil(65);

        assertThat(calls).containsExactly("a@0", "b@60");
    }

    @Test
    void underVersionTwoTheJobRunsWithoutRetriesUntilAllAreUpgraded() {
        world.group().allMembersKnow(2);
        start("a", TWICE);
        passUntil(80);
        assertThat(calls).containsExactly("a@0", "a@60");
        assertThat(world.group().log())
                .noneMatch(entry -> JobRules.needsThirdRules(entry.command().getJob()));
        world.group().allMembersKnow(3);
        passUntil(110);

        assertThat(firings).extracting(Firing::attempt).containsExactly(1, 1, 2, 3);
    }

    @Test
    void retriesHaveALimit() {
        start("a", EACH_MINUTE.retries(Job.MAX_RETRIES, Duration.ZERO));
        passUntil(55);

        assertThat(firings).hasSize(Job.MAX_RETRIES + 1);
        assertThatThrownBy(() -> EACH_MINUTE.retries(Job.MAX_RETRIES + 1, Duration.ZERO))
                .hasMessageContaining("0 to 100");
        assertThatThrownBy(() -> EACH_MINUTE.retries(1, seconds(-1))).hasMessageContaining("negative");
    }
}
