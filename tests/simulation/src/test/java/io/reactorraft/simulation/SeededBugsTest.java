package io.reactorraft.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.harness.FullCampaign;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every core with a seeded bug compiles, and the campaign sees bugs, hangs, and nothing where there is nothing. */
@Tag("campaign")
class SeededBugsTest {
    private static final Path PATCHES = Path.of("seeded-bugs");
    private static final Path SOURCES = Path.of("../../reactor-raft/src/main/java");

    @Test
    @FullCampaign
    void everyBrokenCoreCompiles() throws Exception {
        CoreSources sources = CoreSources.read(SOURCES);
        assertThat(SeededBug.readAll(PATCHES).parallelStream()
                        .filter(bug -> !compiles(sources, bug))
                        .map(SeededBug::id))
                .isEmpty();
    }

    /** C04 takes a line out of a file that the reference changes, too. */
    @Test
    void theReferenceFitsASourceThatABugHasShortened() throws Exception {
        SeededBug shortening = SeededBug.readAll(PATCHES).stream()
                .filter(bug -> bug.id().equals("C04"))
                .findFirst()
                .orElseThrow();
        CoreSources broken = CoreSources.read(SOURCES).with(shortening);

        assertThat(ReferenceCore.of(broken).digest()).isNotEqualTo(broken.digest());
    }

    private static boolean compiles(CoreSources sources, SeededBug bug) {
        try {
            return CoreCompiler.compile(sources.with(bug)).containsKey("io.reactorraft.core.RaftCore");
        } catch (BugException failed) {
            throw new AssertionError(bug.id(), failed);
        }
    }

    @Test
    void aBrokenCoreIsNoticedAndTheSourceAsItIsIsNot(@TempDir Path folder) throws IOException {
        Path report = folder.resolve("report.md");
        assertThat(run("E08", "--seeds", "3", "--report", report.toString())).isZero();
        assertThat(Files.readString(report))
                .contains("| E08 | Half of the votes, rounded down, win an election. |")
                .contains("the source as it is: nothing noticed in 3 seeds cores uniform")
                .contains("1 bugs listed: 1 noticed, 1 of 1 by the simulation\n");
        List<String> kept = Files.readAllLines(folder.resolve("report.tsv"));

        assertThat(run("E08", "--seeds", "3", "--report", report.toString(), "--resume"))
                .isZero();
        assertThat(Files.readAllLines(folder.resolve("report.tsv"))).isEqualTo(kept);
    }

    @Test
    void theControlRunsEverySeedThatNoticedABug() throws Exception {
        BugTrial trial =
                new BugTrial(new BugTrial.Materials(null, null, List.of(), null), new BugTrial.Effort(100, 0, true));
        List<BugResult> bugs = List.of(
                new BugResult("A01", "", List.of(new BugResult.Finding(BugResult.REPLICAS, 3, "lost"))),
                new BugResult("A02", "", List.of(new BugResult.Finding(BugResult.REPLICAS, 100, null))),
                new BugResult("E01", "", List.of(new BugResult.Finding("cores uniform", 2, "two leaders"))));

        assertThat(trial.control(CoreSources.read(SOURCES), bugs).findings())
                .contains(
                        new BugResult.Finding(BugResult.REPLICAS, 3, null),
                        new BugResult.Finding("cores uniform", 2, null),
                        new BugResult.Finding(BugResult.STORE, 0, null));
    }

    @Test
    @Timeout(120)
    void aClosedCopyOfTheRuntimeIsUnloaded() throws Exception {
        WeakReference<BrokenCore> copy = usedAndClosedCopy();
        // JDK 17 remembers the last record class whose equals it has linked, so it always keeps the latest copy.
        usedAndClosedCopy();

        while (!copy.refersTo(null) && !Thread.currentThread().isInterrupted()) {
            System.gc();
        }

        assertThat(copy.get()).isNull();
    }

    private static WeakReference<BrokenCore> usedAndClosedCopy() throws Exception {
        try (BrokenCore core = new BrokenCore(Map.of(), null);
                Patience patience = new Patience()) {
            for (String simulation : List.of(BugResult.REPLICAS, BugResult.STORE)) {
                assertThat(patience.with(Duration.ofMinutes(2), () -> core.seed(simulation, 1)))
                        .isEmpty();
            }
            return new WeakReference<>(core);
        }
    }

    @Test
    void whatIsNotNoticedFailsTheCampaign() {
        // One seed is not enough for a bug that shows in certain histories alone.
        assertThat(run("L16", "--seeds", "1", "--no-control")).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "broke: java.lang.NoSuchMethodError",
                "hangs: not done",
                "[2.0] something goes in circles",
                "idle group: [1.5] a task failed: null"
            })
    void aRunThatOnlyThrowsOrHangsDoesNotCountAsNoticed(String message) {
        assertThatThrownBy(() -> BugTrial.requireCheck(new BugResult.Finding(BugResult.STORE, 1, message)))
                .isInstanceOf(BugException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aTimeoutAloneDoesNotCountForABugOfTheCore() {
        BugResult.Finding timeout = new BugResult.Finding(BugResult.UNIT_TESTS, 1, "hangs: not done");
        BugResult.Finding nothing = new BugResult.Finding(BugResult.SCRIPTS, 9, null);
        BugResult.Finding check = new BugResult.Finding("cores uniform", 2, "two leaders");

        assertThatThrownBy(() -> BugTrial.refuseMereTimeouts(List.of(timeout, nothing)))
                .hasMessageContaining("did not end in time");
        assertThatNoException().isThrownBy(() -> BugTrial.refuseMereTimeouts(List.of(timeout, nothing, check)));
    }

    @Test
    void workThatHangsIsLeftAlone() throws InterruptedException {
        try (Patience patience = new Patience()) {
            Optional<String> found = patience.with(Duration.ofMillis(50), () -> {
                while (!Thread.currentThread().isInterrupted()) {
                    Thread.onSpinWait();
                }
                return Optional.empty();
            });
            assertThat(found).hasValueSatisfying(message -> assertThat(message).startsWith("hangs"));
            assertThat(patience.with(Duration.ofMinutes(1), Optional::<String>empty))
                    .isEmpty();
        }
    }

    @Test
    void resultsSurviveBeingKept() {
        BugResult result = new BugResult(
                "E01",
                "abc",
                List.of(
                        new BugResult.Finding(BugResult.SCRIPTS, 3, null),
                        new BugResult.Finding("cores uniform", 17, "two\nlines")));
        assertThat(BugResult.ofLines(result.toLines()))
                .containsExactly(new BugResult(
                        "E01",
                        "abc",
                        List.of(
                                new BugResult.Finding(BugResult.SCRIPTS, 3, null),
                                new BugResult.Finding("cores uniform", 17, "two lines"))));
    }

    private static int run(String... arguments) {
        List<String> all = new java.util.ArrayList<>(List.of(
                "bugs",
                "--patches",
                PATCHES.toString(),
                "--sources",
                SOURCES.toString(),
                "--unit-tests",
                "none",
                "--scripts",
                "none"));
        all.addAll(List.of(arguments));
        StringWriter out = new StringWriter();
        return SimulationMain.execute(new PrintWriter(out), new PrintWriter(out), all.toArray(String[]::new));
    }
}
