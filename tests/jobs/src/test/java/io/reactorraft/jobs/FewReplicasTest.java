package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.FullCampaign;
import io.reactorraft.harness.Java;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Cases in which discovery by DNS needs an operator or loses a firing, and a group in the database does not. */
@FullCampaign
class FewReplicasTest {
    @TempDir
    Path directory;

    @Test
    void aSilentPodStopsNoJob() {
        try (Replicas replicas = new Replicas(Setup.POSTGRES_JDBC, directory, Java.quick())) {
            replicas.launchStuck();
            replicas.scaleTo(2);
            replicas.awaitRuns(2);

            // The record has never named the first silent pod, but it names this one.
            String note = replicas.ask(RaftReplica.WRITE);
            replicas.freeze(replicas.find("the follower", each -> !leads(each)));
            replicas.stopAll();
            replicas.scaleTo(2);
            replicas.awaitRuns(2);

            assertThat(replicas.askAll(RaftReplica.READ)).containsOnly(note);
            assertThat(replicas.runs()).map(Run::firing).doesNotHaveDuplicates();
        }
    }

    /** The job has no {@code repeats}. */
    @Test
    void theNightlyJobRunsOnceThoughTheLeaderOfTwoCrashesJustBefore() {
        try (Replicas replicas = new Replicas(Setup.POSTGRES_JDBC, directory, Java.quick())) {
            Instant due = Instant.now().plusSeconds(50).truncatedTo(ChronoUnit.SECONDS);
            replicas.fireDailyAt(due);
            replicas.scaleTo(2);
            Instance leader = replicas.find("the leader", FewReplicasTest::leads);
            leader.awaitYes(RaftReplica.OWNED);
            Instance.passUntil(due.minusSeconds(8).toEpochMilli());
            replicas.kill(leader);
            assertThat(Instant.now()).as("the time of the crash").isBefore(due);

            replicas.awaitRuns(1);
            replicas.stopAll();
            replicas.launch().awaitYes(RaftReplica.OWNED);

            assertThat(Outcome.Counts.parse(replicas.ask(RaftReplica.COUNTS))).isEqualTo(Outcome.Counts.NONE);
            replicas.stopAll();
            assertThat(replicas.runs()).map(Run::firing).containsExactly(due.toEpochMilli());
        }
    }

    private static boolean leads(Instance instance) {
        return Boolean.parseBoolean(instance.ask(RaftReplica.LEADS));
    }
}
