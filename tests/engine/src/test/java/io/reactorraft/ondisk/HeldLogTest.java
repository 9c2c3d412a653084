package io.reactorraft.ondisk;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.MemoryLog;
import io.reactorraft.RaftStatus.CatchUp;
import io.reactorraft.spi.LogStore.Kept;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member that was away gets the cheaper of log and copy. */
class HeldLogTest {
    private static final long GIB = 1L << 30;

    private NodesOnDisk nodes;
    private String leader;
    private String away;
    private MemoryLog log;

    @BeforeEach
    void start(@TempDir Path root) {
        nodes = new NodesOnDisk(root, 3, NodesOnDisk.SHORT_LOG)
                .onDisks(100 * GIB, 20 * GIB)
                .started();
        leader = nodes.cluster.leader();
        away = nodes.cluster.follower();
        log = nodes.cluster.log(leader);
    }

    @Test
    @Tag("slow")
    void aFewEntriesAreCheaperThanALargeStore() {
        nodes.stop(away);
        List<String> written = nodes.write(0, 100);
        nodes.pass(600);

        assertThat(log.isKeptForMember()).isTrue();
        assertThat(nodes.catchUps(leader)).singleElement().satisfies(absent -> {
            assertThat(absent.phase()).isEqualTo(CatchUp.Phase.ABSENT);
            assertThat(absent.bytes()).isBetween(3_200L, 10_000L);
        });

        assertThat(returnsWithCopies(written)).isZero();
        assertThat(log.firstIndex())
                .as("the log goes without a further snapshot")
                .isGreaterThan(50);
        assertThat(log.isKeptForMember()).isFalse();
        assertThat(nodes.catchUps(leader)).isEmpty();
    }

    @Test
    void aSmallStoreIsCheaperThanManyEntries() {
        nodes.cluster.snapshots(leader).measuresStoreAs(3_000);
        nodes.pass(31);
        nodes.stop(away);
        List<String> written = nodes.write(0, 150);

        assertThat(log.firstIndex()).isGreaterThan(50);
        assertThat(returnsWithCopies(written)).isOne();
    }

    @Test
    void aStoreThatHasJustGrownIsMeasuredBeforeTheEntriesGo() {
        nodes.cluster.snapshots(leader).measuresStoreAs(10);
        nodes.pass(40);
        nodes.cluster.snapshots(leader).measuresStoreAs(GIB);
        nodes.stop(away);

        assertThat(returnsWithCopies(nodes.write(0, 100))).isZero();
    }

    @Test
    void theBudgetOfASharedLogWaitsAndCausesNoFurtherSnapshots() {
        nodes.stop(away);
        List<String> written = nodes.write(0, 3);

        log.asksToCompact(log.lastIndex());
        log.holds(GIB);
        nodes.pass(120);

        assertThat(nodes.cluster.snapshots(leader).saved()).isOne();
        assertThat(returnsWithCopies(written)).isZero();
        assertThat(log.firstIndex()).isGreaterThan(log.lastIndex());
    }

    @Test
    void theSuccessorOfALeaderThatRestartsHoldsItsLogAtOnce() {
        nodes.ids.forEach(id -> nodes.cluster.log(id).holds(GIB));
        away = leader;
        nodes.stop(away);
        List<String> written = nodes.write(0, 3);
        nodes.pass(60);

        assertThat(returnsWithCopies(written)).isZero();
    }

    @ParameterizedTest(name = "{0} GiB of files, {1} GiB free, full index: {2}")
    @Tag("slow")
    @CsvSource({
        "20, 80, false, 0",
        "21, 80, false, 1", // more than the host's stores
        "4, 10, false, 0",
        "5, 10, false, 1", // more than is left above the floor
        "1, 6, false, 0", // within the log's budget
        "1, 3, false, 0", // below the floor, but within the log's budget
        "1, 2, false, 1",
        "1, 80, true, 1"
    })
    void theFilesThatTheEntriesKeepAreLimited(long keptGib, long freeGib, boolean fillsMemory, int copies) {
        nodes.stop(away);
        List<String> written = nodes.write(0, 100);

        nodes.freeBytes.put(leader, freeGib * GIB);
        log.keeps(new Kept(keptGib * GIB, GIB, fillsMemory));
        nodes.pass(2);
        log.keeps(new Kept(0, GIB, false));

        assertThat(returnsWithCopies(written)).isEqualTo(copies);
    }

    @Test
    void aFullDiskEndsTheHold() {
        nodes.stop(away);
        nodes.write(0, 100);

        log.fill(true);
        nodes.pass(1);

        assertThat(log.firstIndex()).isGreaterThan(50);
    }

    private long returnsWithCopies(List<String> written) {
        nodes.start(away);
        nodes.pass(10);
        assertThat(nodes.store(away).commands).isEqualTo(written);
        return nodes.calls(away, "restore");
    }
}
