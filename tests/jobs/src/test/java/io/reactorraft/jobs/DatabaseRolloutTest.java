package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.GroupBegan;
import io.reactorraft.RaftVersion;
import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.Java;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An application whose group meets in a real database is rolled from a release to this build, and back. Each instance
 * writes until its process ends. Twelve jobs fire each second, so their claims do not fit into the record.
 */
@Tag("campaign")
class DatabaseRolloutTest {
    private static final List<String> FURTHER_JOBS =
            IntStream.rangeClosed(1, 11).mapToObj(number -> "tenant-" + number).toList();

    private static final Build TODAY = new Build(Form.TODAY, true);

    private record Build(Path root, boolean givesTwoVotes) {}

    @TempDir
    Path directory;

    /** An earlier release gets the sample's case alone. */
    static Stream<Arguments> deployments() {
        ReleasedLibraries latest = ReleasedLibraries.latest();
        if (!Campaigns.areFull()) {
            return Stream.of(Arguments.of(latest, Setup.POSTGRES_JDBC, 2));
        }
        return ReleasedLibraries.withTable().stream()
                .flatMap(release -> release.equals(latest)
                        ? Stream.of(Setup.POSTGRES_JDBC, Setup.MARIADB_R2DBC)
                                .flatMap(setup -> Stream.of(1, 2, 3).map(size -> Arguments.of(release, setup, size)))
                        : Stream.of(Arguments.of(release, Setup.POSTGRES_JDBC, 2)));
    }

    @ParameterizedTest(name = "{0} on {1} with {2} replicas")
    @MethodSource("deployments")
    void aRolloutAndItsRollbackLoseNoWriteAndRepeatNoFiring(ReleasedLibraries release, Setup setup, int size) {
        Build released = new Build(release.build(), release.givesTwoVotes());
        try (Replicas replicas = new Replicas(setup, directory, Java.quick())) {
            replicas.addJobs(FURTHER_JOBS);
            // The starts of processes take most of the time. So one instance of this build fills the table for the
            // release.
            if (release.equals(ReleasedLibraries.latest())) {
                replicas.scaleTo(1);
                beginWrites(replicas.running());
            } else { // this build would begin the group with rules that the release does not know
                replicas.use(released.root(), released.givesTwoVotes());
                replicas.scaleTo(1);
                restartAll(replicas, TODAY, 1);
            }
            awaitFurtherPieces(replicas);
            restartAll(replicas, released, size);

            roll(replicas, TODAY);
            replicas.scaleTo(size);
            roll(replicas, released);
            if (Campaigns.areFull()) {
                restartAll(replicas, TODAY, size);
            }

            jobs().forEach(job -> assertEachFiringRanOnceOrWasMerged(replicas, job));
            System.out.printf(
                    "%s on %s with %d replicas: %d acknowledged writes, %d runs%n",
                    release.name(),
                    setup,
                    size,
                    replicas.acknowledged().size(),
                    jobs().mapToInt(job -> replicas.runs(job).size()).sum());
        }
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

    /** Release 0.5 never writes such pieces, but it must read them. */
    private static void awaitFurtherPieces(Replicas replicas) {
        Instance.await(
                "a further piece of the claims", () -> replicas.database().furtherPiecesOfClaims() > 0);
    }

    /** As a Deployment does it: a new instance becomes ready, and then an old instance stops. */
    private static void roll(Replicas replicas, Build build) {
        String group = replicas.ask(RaftReplica.GROUP);
        List<Instance> old = replicas.running();
        replicas.use(build.root(), build.givesTwoVotes());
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

    /** Only the table carries the state from one build to the other. */
    private static void restartAll(Replicas replicas, Build build, int size) {
        String note = replicas.ask(RaftReplica.WRITE);
        replicas.stopAll();
        replicas.use(build.root(), build.givesTwoVotes());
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
                .isEqualTo(build.equals(TODAY));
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
