package io.reactorraft.coordination.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Leadership;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftStatus;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.CoordinationAdmin.SessionStatus;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.testkit.TestRaft;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** A job on a real node, with real threads. */
class JobOnANodeTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Test
    void aNewGroupRetriesAJobUnderTheLatestVersion() {
        try (TestRaft raft = new TestRaft().part("coordination", CoordinationState::new)) {
            RaftNode<Void, Void> node = raft.node();
            Coordination coordination = Coordination.of(node);
            node.start().block(PATIENCE);
            Schedule daily = Schedule.fixedDelay(Duration.ofDays(1), Duration.ZERO);

            awaitFailures(coordination, Job.of("retried", daily).retries(1, Duration.ZERO), 2);
            assertThat(partsOf(node, coordination)).containsExactly(new RaftStatus.Part("coordination", 5, List.of()));
        }
    }

    private static void awaitFailures(Coordination coordination, Job job, int count) {
        coordination
                .schedule(job, firing -> Mono.error(new IllegalStateException("planned")))
                .filter(event -> event.kind() == JobEvent.Kind.FAILED)
                .elementAt(count - 1)
                .block(PATIENCE);
    }

    private static List<RaftStatus.Part> partsOf(RaftNode<Void, Void> node, Coordination coordination) {
        coordination.admin().jobs().block(PATIENCE); // the node has caught up then
        return node.status().parts();
    }

    @Test
    void theLeaderOfANewGroupRunsADailyJobAtOnceAndTheJobEndsWithTheNode() {
        try (TestRaft raft = new TestRaft().part("coordination", Coordination::state)) {
            RaftNode<Void, Void> node = raft.node();
            Coordination coordination = Coordination.of(node, Duration.ofSeconds(40));
            Job job = Job.of("cleanup", Schedule.fixedDelay(Duration.ofDays(1), Duration.ZERO))
                    .ownedWhile(node.leadership().map(Leadership::leading));

            StepVerifier.create(
                            coordination.schedule(job, firing -> Mono.empty()).map(JobEvent::kind))
                    .then(() -> node.start().block(PATIENCE))
                    .expectNext(JobEvent.Kind.BEGAN, JobEvent.Kind.SUCCEEDED)
                    .then(() -> assertThat(Objects.requireNonNull(
                                            coordination.admin().sessions().block(PATIENCE))
                                    .items())
                            .extracting(SessionStatus::time)
                            .containsExactly(Duration.ofSeconds(40)))
                    .then(() -> node.stop().block(PATIENCE))
                    .expectComplete()
                    .verify(PATIENCE);
        }
    }
}
