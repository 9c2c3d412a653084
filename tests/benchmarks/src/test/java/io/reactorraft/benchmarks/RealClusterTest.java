package io.reactorraft.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.benchmarks.load.ResultLine;
import io.reactorraft.harness.FullCampaign;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Whole clusters of real nodes, if only for a moment: everything that a long run needs must hold together. */
@Tag("campaign")
@Timeout(600)
class RealClusterTest {
    private static final int ATTEMPTS = 4;

    private final ByteArrayOutputStream results = new ByteArrayOutputStream();
    private final ByteArrayOutputStream progress = new ByteArrayOutputStream();

    @TempDir
    Path directory;

    @Test
    void aClusterIsLoadedMeasuredAndGone() {
        runUndisturbed("cluster", "--in-flight", "1,8", "--warm", "0", "--settle", "0", "--seconds", "2");
        List<ResultLine> lines = resultLines();
        assertThat(lines).extracting(line -> line.text("conc")).containsExactly("1", "8");
        assertThat(lines).allSatisfy(line -> {
            assertThat(line.text("peer")).isEqualTo("reactor-raft");
            assertThat(line.number("opsPerSec")).isPositive();
            assertThat(line.text("errors")).as(line.text("firstError")).isEqualTo("0");
            assertThat(line.text("leader")).isEqualTo("true");
            assertThat(line.number("p50")).isPositive().isLessThanOrEqualTo(line.number("max"));
        });
        assertThat(said()).contains("\npeer          in flight");
    }

    @Test
    @FullCampaign
    void aFollowerIsComparedWithTheLeader() {
        run("cluster --on both --size 65536 --in-flight 64 --warm 0 --settle 0 --seconds 2".split(" ", -1));

        assertThat(resultLines()).extracting(line -> line.text("peer")).containsExactly("leader", "follower");
        assertThat(said()).contains("\nfollower : leader at 64 in flight: ops/s ");
    }

    @Test
    void locksAreMeasuredInTurns() {
        run("compare", "locks", "--contenders", "reactor-raft", "--warm", "0", "--turns", "1");

        assertThat(resultLines())
                .extracting(line -> line.text("op") + "-" + line.text("conc"))
                .containsExactly("lock-1", "lock-64", "handover-8");
        assertThat(resultLines())
                .anySatisfy(line -> assertThat(line.number("opsPerSec")).isPositive());
        assertThat(said()).contains("\nhandover, delay 0.0 ms\npeer");
    }

    @Test
    @FullCampaign
    void commitsAreFollowedAndReplayed() {
        run("compare commits --contenders reactor-raft --warm 0 --turns 1".split(" ", -1));

        assertThat(resultLines())
                .extracting(line -> line.text("op") + "-" + line.text("conc"))
                .containsExactly("write-64", "stream-100", "follow-1", "follow-64", "replay-1");
        assertThat(resultLines())
                .allSatisfy(line -> assertThat(line.number("opsPerSec")).isPositive());
        assertThat(said()).contains("reactor-raft, stream-100 : write-64: ops/s ");
    }

    @Test
    @FullCampaign
    void watchersAreMeasuredBesideWritesAndInAnIdleGroup() {
        run("compare watches --loads write-64,leaderwatch-64,followeridle-1000 --warm 0 --turns 1 --seconds 0.1"
                .split(" ", -1));

        assertThat(resultLines())
                .extracting(line -> line.text("op") + "-" + line.text("conc"))
                .containsExactly("write-64", "leaderwatch-64", "followeridle-1000");
        assertThat(said())
                .contains("reactor-raft, leaderwatch-64 : write-64: ops/s ", "values a second for a watcher ")
                .contains("reactor-raft, followeridle-1000: ms from the start of a write p50 ");
    }

    @Test
    @FullCampaign
    void writesInManyGroupsAreMeasured() {
        run("compare groups --contenders reactor-raft --groups 4 --warm 0 --turns 1 --idle 0.1".split(" ", -1));

        assertThat(resultLines())
                .extracting(line -> line.text("op"))
                .containsExactly("write", "write", "idle", "idle", "idle");
        assertThat(resultLines().get(1).number("opsPerSec")).isPositive();
    }

    @Test
    @FullCampaign
    void manyGroupsIdleAndSpreadTheirLeadersAfterARollingRestart() {
        run("groups", "--groups", "4", "--heap", "128", "--warm", "0", "--seconds", "1");

        List<ResultLine> lines = resultLines();
        assertThat(lines)
                .extracting(line -> line.text("op"))
                .containsExactly("start", "idle", "idle", "idle", "restart", "end");
        assertThat(lines.get(1).number("heapMb")).isBetween(1.0, 128.0);
        assertThat(lines.get(4).text("led")).isEqualTo("2,1,1");
    }

    @Test
    @FullCampaign
    void idleGroupsAreWokenAndLoseAHost() {
        run("groups --groups 6 --heap 128 --busy 1 --warm 0 --seconds 1 --wake --faults --no-restart".split(" ", -1));

        List<ResultLine> lines = resultLines();
        assertThat(lines)
                .extracting(line -> line.text("op"))
                .containsExactly("start", "write", "idle", "idle", "idle", "wake", "wake", "freeze", "kill", "end");
        assertThat(lines.subList(5, 7)).allSatisfy(line -> {
            assertThat(line.text("writes")).isEqualTo("3");
            assertThat(line.number("firstToNext")).isPositive();
        });
        assertThat(lines.subList(7, 9)).allSatisfy(line -> {
            assertThat(line.text("asleepBefore")).isEqualTo("6,6,6");
            assertThat(line.number("allWrittenSeconds")).isPositive();
            assertThat(line.text("led")).isEqualTo("2,2,2");
        });
    }

    @Test
    @FullCampaign
    void aStreamOfProposalsIsMeasured() {
        run("compare bulk --loads write-512 --warm 0 --turns 1".split(" ", -1));

        assertThat(resultLines()).singleElement().satisfies(line -> {
            assertThat(line.number("opsPerSec")).isPositive();
            assertThat(line.text("errors")).as(line.text("firstError")).isEqualTo("0");
        });
    }

    @Test
    void readsAreMeasured() {
        runUndisturbed(
                "cluster",
                "--op",
                "read",
                "--nodes",
                "1",
                "--in-flight",
                "4",
                "--warm",
                "0",
                "--settle",
                "0",
                "--seconds",
                "2");
        assertThat(resultLines()).singleElement().satisfies(line -> {
            assertThat(line.text("mode")).isEqualTo("proc1");
            assertThat(line.text("op")).isEqualTo("read");
            assertThat(line.number("opsPerSec")).isPositive();
            assertThat(line.text("errors")).as(line.text("firstError")).isEqualTo("0");
        });
    }

    @Test
    @FullCampaign
    void aKilledLeaderIsFollowedByAnother() {
        run("failover", "--times", "1");
        assertThat(resultLines())
                .singleElement()
                .satisfies(line -> assertThat(line.number("failoverMs")).isPositive());
        assertThat(said()).contains("reactor-raft: 1 failovers; ms from SIGKILL to the next acknowledged write: min ");
    }

    @Test
    void anIdleClusterIsMeasured() {
        run("idle", "--warm", "0.5", "--settle", "0", "--seconds", "2");
        assertThat(resultLines()).extracting(line -> line.text("node")).containsExactly("n1", "n2", "n3", "all");
        assertThat(resultLines()).allSatisfy(line -> {
            assertThat(line.number("cpuPercent")).isGreaterThanOrEqualTo(0);
            assertThat(line.number("allocatedKbPerSec")).isPositive();
        });
    }

    @Test
    void aLeaderThatIsAskedToEndHandsOver() {
        run("failover", "--graceful", "--times", "1");
        assertThat(resultLines())
                .singleElement()
                .satisfies(line -> assertThat(line.number("handoverMs")).isNotNegative());
        assertThat(said()).contains("reactor-raft: 1 handovers; ms without a leader: min ");
    }

    /** On a machine that stands still for a moment leadership moves, and a run that says so is made again. */
    private void runUndisturbed(String... arguments) {
        for (int attempt = 1; ; attempt++) {
            run(arguments);
            boolean disturbed = resultLines().stream()
                    .anyMatch(line -> line.number("errors") > 0
                            || line.number("opsPerSec") == 0
                            || "false".equals(line.pairs().get("leader")));
            if (!disturbed || attempt == ATTEMPTS) {
                return;
            }
            results.reset();
        }
    }

    /** Runs a command, which must leave neither a file nor a process of its own behind. */
    private void run(String... arguments) {
        String[] all = Stream.concat(Arrays.stream(arguments), Stream.of("--dir", directory.toString()))
                .toArray(String[]::new);
        int code = BenchmarksMain.commandLine(
                        new PrintStream(results, true, StandardCharsets.UTF_8),
                        new PrintStream(progress, true, StandardCharsets.UTF_8))
                .execute(all);
        assertThat(code).as(progress.toString(StandardCharsets.UTF_8)).isZero();
        assertThat(directory).isEmptyDirectory();
        assertThat(ProcessHandle.current().children().filter(ProcessHandle::isAlive))
                .isEmpty();
    }

    private List<ResultLine> resultLines() {
        return said().lines()
                .filter(line -> line.startsWith("peer="))
                .map(ResultLine::parse)
                .toList();
    }

    private String said() {
        return results.toString(StandardCharsets.UTF_8);
    }
}
