package io.reactorraft.coordination.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** The group forgets a job on request, once nobody runs it. */
class JobForgetTest extends JobCases {

    @Test
    void aJobThatHasEndedIsForgottenAndBeginsAnewWhenItComesBack() {
        JobInstance first = start("a", EACH_MINUTE);
        passUntil(5);
        assertThat(forget()).as("while it has an owner").isFalse();
        first.stopJobs();
        assertThat(forget()).isTrue();
        assertThat(world.await(admin().jobs()).total()).isZero();
        assertThat(forget()).as("again").isTrue();
        passUntil(70);
        start("b", EACH_MINUTE);
        passUntil(130);

        assertThat(calls).containsExactly("a@0", "b@120");
        assertThat(status().counts().succeeded()).isEqualTo(1);
    }

    @Test
    void aJobWithAnOpenRunStays() {
        work = firing -> Mono.never();
        start("a", EACH_MINUTE.ownedBy("shared"));
        passUntil(5);

        assertThat(forget()).isFalse();
        assertThat(status().openRun()).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOwnerThatStillHasTheJobMakesItAnewAndRepeatsNoFiring(boolean isSelfManaged) {
        if (isSelfManaged) {
            world.group().beginGap();
        }
        start("a", EACH_MINUTE.ownedBy("shared").repeats(1));
        passUntil(5);
        assertThat(forget()).isTrue();
        passUntil(70);

        assertThat(calls).containsExactly("a@0", "a@60");
    }

    /** The instance has waited for the group, and then has not owned the job. */
    @Test
    void anInstanceWithOldKnowledgeRepeatsNoFiringOfAForgottenJob() {
        world.group().beginGap();
        world.group().electNobodyFor(seconds(10));
        JobInstance first = start("a", EACH_MINUTE);
        JobInstance slow = start("b");
        schedule(slow, EACH_MINUTE.readyWhile(slow.delay(seconds(60)).thenReturn(true)));
        passUntil(5);
        first.stopJobs();
        assertThat(forget()).isTrue();
        passUntil(70);

        assertThat(calls).containsExactly("a@0", "b@60");
    }

    @Test
    void underVersionTwoTheJobStays() {
        world.group().allMembersKnow(2);
        JobInstance first = start("a", EACH_MINUTE);
        passUntil(5);
        first.stopJobs();

        assertThat(forget()).isFalse();
        assertThat(world.group().log())
                .noneMatch(entry -> entry.command().getJob().hasForget());
    }

    private boolean forget() {
        return world.await(admin().forget("job"));
    }
}
