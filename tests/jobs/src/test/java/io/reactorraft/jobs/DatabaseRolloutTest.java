package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.GroupBegan;
import io.reactorraft.RaftVersion;
import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.harness.Java;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An application whose group meets in a real database is rolled from the latest release to this build, and back. Each instance
 * writes until its process ends. Twelve jobs fire each second, so their claims do not fit into the record.
 */
@Tag("campaign")
class DatabaseRolloutTest {
    private static final List<String> FURTHER_JOBS =
            IntStream.rangeClosed(1, 11).mapToObj(number -> "tenant-" + number).toList();

    /** The job runs each second. An instance replaces a dead group after 23 s. */
    private static final int RUNS_BEYOND_A_TAKEOVER = 60;

    @TempDir
    Path directory;

    static Stream<Arguments> deployments() {
        if (!Campaigns.areFull()) {
            return Stream.of(Arguments.of(Setup.POSTGRES_JDBC, 2, 3));
        }
        return Stream.of(Setup.POSTGRES_JDBC, Setup.MARIADB_R2DBC)
                .flatMap(setup -> Stream.of(1, 2, 3).map(size -> Arguments.of(setup, size, size == 2 ? 3 : 4)));
    }

    @ParameterizedTest(name = "{0} with {1} replicas, from Spring Boot {2}")
    @MethodSource("deployments")
    void aRolloutAndARollbackLoseNoWriteAndRepeatNoFiring(Setup setup, int size, int boot) {
        Build released = ReleasedLibraries.latest().onBoot(boot);
        try (Replicas replicas = new Replicas(setup, directory, Java.quick())) {
            replicas.addJobs(FURTHER_JOBS);
            replicas.use(released);
            replicas.scaleTo(size);
            beginWrites(replicas.running());
            awaitFurtherPieces(replicas);

            assertThat(replicas.database().hasSharedKey()).isTrue();
            roll(replicas, replicas.running(), Build.TODAY);
            Instance.await(
                    "a table without the private key",
                    () -> !replicas.database().hasSharedKey());
            if (Campaigns.areFull()) {
                restartAll(replicas, released, size);
                restartAll(replicas, Build.TODAY, size);
                roll(replicas, replicas.running(), released);
            } else {
                roll(replicas, replicas.running().subList(0, 1), released);
                restartAll(replicas, released, 1);
            }

            assertThat(replicas.differences()).isEmpty();
            jobs().forEach(job -> assertEachFiringRanOnceOrWasMerged(replicas, job));
            System.out.printf(
                    "%s with %d replicas: %d acknowledged writes, %d runs%n",
                    setup,
                    size,
                    replicas.acknowledged().size(),
                    jobs().mapToInt(job -> replicas.runs(job).size()).sum());
        }
    }

    /** An instance of this build must not take the running group for a dead one, because two groups would both run the jobs. */
    @Test
    @FullCampaign
    void anInstanceWaitsBesideAGroupOfARefusedReleaseAndTakesTheSavedStateOverAfterItsEnd() {
        Build refused = ReleasedLibraries.refused().onBoot(4);
        try (Replicas replicas = new Replicas(Setup.POSTGRES_JDBC, directory, Java.quick())) {
            replicas.use(refused);
            replicas.scaleTo(2);
            List<Instance> old = replicas.running();
            beginWrites(old);
            String group = replicas.ask(RaftReplica.GROUP);

            replicas.use(Build.TODAY);
            Instance waiting = replicas.launch();
            Instance.await("the refusal in " + waiting.log(), () -> saysWhyItRefuses(waiting));
            replicas.awaitRuns(RUNS_BEYOND_A_TAKEOVER);

            // The instance answers no question before it is ready, so only its log can tell.
            assertThat(groupsOf(waiting)).isEmpty();
            assertThat(Run.of(waiting, Run.JOB)).isEmpty();
            assertThat(old).allSatisfy(each -> {
                assertThat(each.ask(RaftReplica.GROUP)).isEqualTo(group);
                assertThat(each.ask(RaftReplica.MEMBERS)).isEqualTo("2 of 2");
            });

            old.forEach(replicas::stop);
            waiting.awaitYes(Application.READY);
            replicas.awaitRuns(2);

            assertThat(groupsOf(waiting)).hasSize(1);
            assertThat(waiting.ask(RaftReplica.ORIGIN)).isEqualTo(GroupBegan.Origin.SAVED.name());
            assertNoWriteIsLost(replicas);
            assertEachFiringRanOnceOrWasMerged(replicas, Run.JOB);
        }
    }

    private static Stream<String> groupsOf(Instance instance) {
        return Instance.lines(instance.log()).filter(line -> line.contains("belongs to the group"));
    }

    private static boolean saysWhyItRefuses(Instance instance) {
        return Instance.lines(instance.log())
                .anyMatch(line -> line.matches(".*has format 1 in the store.*release 0\\.7 or earlier.*0\\.8.*"));
    }

    private static void beginWrites(List<Instance> instances) {
        for (Instance each : instances) {
            each.ask(Ledger.BEGIN);
            Instance.await(
                    "a write in " + each.log(),
                    () -> !each.said(Ledger.ACKNOWLEDGED).isEmpty());
        }
    }

    private static void assertNoWriteIsLost(Replicas replicas) {
        assertThat(replicas.askAll(Ledger.LACKS + " " + String.join(",", replicas.acknowledged())))
                .as("the acknowledged writes that each instance lacks")
                .containsOnly("");
    }

    private static Stream<String> jobs() {
        return Stream.concat(Stream.of(Run.JOB), FURTHER_JOBS.stream());
    }

    private static void awaitEachJob(Replicas replicas) {
        long now = System.currentTimeMillis();
        jobs().forEach(job -> Instance.await(
                "a run of " + job, () -> replicas.runs(job).stream().anyMatch(run -> run.firing() > now)));
    }

    /** This build must read claims of the release that do not fit into one piece. */
    private static void awaitFurtherPieces(Replicas replicas) {
        Instance.await(
                "a further piece of the claims", () -> replicas.database().furtherPiecesOfClaims() > 0);
    }

    /** As a Deployment does it: a new instance becomes ready, and then an old instance stops. */
    private static void roll(Replicas replicas, List<Instance> old, Build build) {
        String group = replicas.ask(RaftReplica.GROUP);
        replicas.use(build);
        for (Instance leaving : old) {
            Instance joining = replicas.launch();
            joining.awaitYes(Application.READY);
            assertRuns(build, joining);
            beginWrites(List.of(joining));
            String ofTheJoining = joining.ask(RaftReplica.WRITE);
            assertThat(replicas.askAll(RaftReplica.READ)).containsOnly(ofTheJoining);

            String ofTheLeaving = leaving.ask(RaftReplica.WRITE);
            replicas.stop(leaving);
            awaitEachJob(replicas);
            assertThat(replicas.askAll(RaftReplica.READ)).containsOnly(ofTheLeaving);
        }
        assertThat(replicas.askAll(RaftReplica.GROUP)).containsOnly(group);
        assertNoWriteIsLost(replicas);
    }

    /** Only the table carries the state to the next instances. */
    private static void restartAll(Replicas replicas, Build build, int size) {
        String note = replicas.ask(RaftReplica.WRITE);
        replicas.stopAll();
        replicas.use(build);
        replicas.scaleTo(size);
        beginWrites(replicas.running());
        awaitEachJob(replicas);

        replicas.running().forEach(instance -> assertRuns(build, instance));
        assertThat(replicas.ask(RaftReplica.ORIGIN)).isEqualTo(GroupBegan.Origin.SAVED.name());
        assertThat(replicas.askAll(RaftReplica.READ)).containsOnly(note);
        assertNoWriteIsLost(replicas);
    }

    /** A wrong class path would mix this build with itself. */
    private static void assertRuns(Build build, Instance instance) {
        assertThat(Instance.lines(instance.log()).anyMatch(line -> line.contains("Reactor Raft " + RaftVersion.text())))
                .as("whether %s names today's version", instance.log())
                .isEqualTo(build.equals(Build.TODAY));
    }

    /** The firings of a time without an instance are merged into the next run, and the group counts them. */
    private static void assertEachFiringRanOnceOrWasMerged(Replicas replicas, String job) {
        List<Run> runs = replicas.runs(job);
        Outcome.Counts counts = Outcome.Counts.parse(replicas.ask(RaftReplica.COUNTS + " " + job));

        assertThat(runs.stream().map(Run::firing).toList())
                .as("firings of %s", job)
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(runs.stream().map(Run::token).toList())
                .as("tokens of %s", job)
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(Outcome.of(runs, 0, 0).lost())
                .as("firings of %s without a run", job)
                .isLessThanOrEqualTo(counts.merged());
        assertThat(counts).as("counts of %s", job).isEqualTo(new Outcome.Counts(counts.merged(), 0, 0, 0));
    }
}
