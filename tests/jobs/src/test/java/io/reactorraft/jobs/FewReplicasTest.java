package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.FullCampaign;
import io.reactorraft.harness.Java;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest(name = "the other vanishes: {0}")
    @ValueSource(booleans = {false, true})
    void theLeaderOfTwoKeepsItsLockAndItsOpenRun(boolean vanishes) {
        try (Replicas replicas = new Replicas(Setup.POSTGRES_JDBC, directory, Java.quick())) {
            replicas.scaleTo(2);
            replicas.askAll(Workload.HANG_IN_RUNS);
            Instance owner = replicas.find(
                    "an open run", each -> !each.said(Workload.HANGS).isEmpty());
            List<Run> runs = replicas.runs();

            assertKeepsItsLock(owner, replicas, vanishes);

            assertThat(replicas.runs()).as("the runs while one is open").isEqualTo(runs);
            owner.ask(Workload.END_RUNS);
            replicas.awaitRuns(2);
            Outcome.Counts counts = Outcome.Counts.parse(owner.ask(RaftReplica.COUNTS));
            assertThat(counts.brokenOff() + counts.unknown())
                    .as("runs without their outcome")
                    .isZero();
        }
    }

    @ParameterizedTest(name = "the other vanishes: {0}")
    @ValueSource(booleans = {false, true})
    void theFollowerOfTwoKeepsItsLock(boolean vanishes) {
        try (Replicas replicas = new Replicas(Setup.POSTGRES_JDBC, directory, Java.quick())) {
            replicas.scaleTo(2);
            assertKeepsItsLock(replicas.find("the follower", each -> !leads(each)), replicas, vanishes);
        }
    }

    /** The survivor gets the other's lock only after a session's time. By then it would have lost its own, if it were to lose it. */
    private static void assertKeepsItsLock(Instance survivor, Replicas replicas, boolean vanishes) {
        Instance other = replicas.find("the other", each -> !each.equals(survivor));
        String group = survivor.ask(RaftReplica.GROUP);
        survivor.ask(Clients.KEEP + "own");
        survivor.awaitYes(Clients.KEEPS + "own");
        other.ask(Clients.KEEP + "inherited");
        other.awaitYes(Clients.KEEPS + "inherited");

        if (vanishes) {
            replicas.freeze(other);
        } else {
            replicas.kill(other);
        }
        survivor.ask(Clients.KEEP + "inherited");
        survivor.awaitYes(Clients.KEEPS + "inherited");

        assertThat(survivor.ask(Clients.KEEPS + "own"))
                .as("whether the survivor has its lock")
                .isEqualTo("true");
        assertThat(survivor.ask(RaftReplica.GROUP)).isEqualTo(group);
    }

    private static boolean leads(Instance instance) {
        return Boolean.parseBoolean(instance.ask(RaftReplica.LEADS));
    }
}
