package io.reactorraft.coordination.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.internal.backend.Candidate;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** Instances that campaign for a leadership. */
class CandidateTest extends JobCases {
    private final List<String> steps = new ArrayList<>();
    private final Candidate candidate =
            candidate(Flux.never().doFirst(() -> steps.add("asks")).doOnCancel(() -> steps.add("gives up")));

    @Test
    void aCandidateCampaignsOnceAndCanCampaignAgainAfterItHasWithdrawn() {
        candidate.stand();
        candidate.stand();
        candidate.withdraw();
        candidate.withdraw();
        candidate.stand();

        assertThat(steps).containsExactly("asks", "gives up", "asks");
    }

    @Test
    void aCandidateThatStepsAsideComesBackUnlessItWithdraws() {
        candidate.stand();
        candidate.stepAside(seconds(2));
        world.pass(seconds(1));
        assertThat(steps).containsExactly("asks", "gives up");
        world.pass(seconds(2));
        candidate.stepAside(seconds(2));
        candidate.withdraw();
        candidate.stepAside(seconds(2));
        world.pass(seconds(5));

        assertThat(steps).containsExactly("asks", "gives up", "asks", "gives up");
    }

    @Test
    void aCandidateThatFailsForLongStillTriesEveryFiveSeconds() {
        candidate(Flux.error(new IllegalStateException("planned")).doFirst(() -> steps.add("asks")))
                .stand();
        world.pass(seconds(400));
        steps.clear();
        world.pass(seconds(50));

        assertThat(steps).hasSize(10);
    }

    @Test
    void aLeadershipIsContestedWhileAnotherInstanceWaitsForThatVeryName() {
        List<Boolean> seen = new ArrayList<>();
        operator().leadership("mail").contested().subscribe(seen::add);
        JobInstance first = start("a");
        JobInstance second = start("b");
        stand(first, "mailbox");
        stand(second, "mailbox");
        Candidate leader = stand(first, "mail");
        assertThat(seen).containsExactly(false);
        Candidate rival = stand(second, "mail");
        assertThat(seen).containsExactly(false, true);
        for (Runnable step : List.<Runnable>of(rival::withdraw, rival::stand, leader::withdraw)) {
            step.run();
            world.pass(seconds(2));
        }

        assertThat(seen).containsExactly(false, true, false, true, false);
    }

    private Candidate stand(JobInstance instance, String name) {
        Candidate made = candidate(instance.coordination().leadership(name).whileLeader(grant -> Flux.never()));
        made.stand();
        world.pass(seconds(2));
        return made;
    }

    private Candidate candidate(Flux<?> whileLeader) {
        return new Candidate("mail", whileLeader, world.group().time());
    }
}
