package io.reactorraft.internal.peers;

import static io.reactorraft.ClusterSteps.leaderOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.Applied;
import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Data directories were put back so that acknowledged writes are on one member alone, and all others were restarted since. */
class DivergentLogAlarmTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(longs = {1, 2, 3, 4})
    void aMemberThatStillHasTheLostWritesIsQuarantinedAndBothSidesReportIt(long seed) {
        VirtualCluster cluster = new VirtualCluster(seed, 3).started();
        write(cluster, "a", "n1", "n2", "n3");
        cluster.kill("n1");
        Runnable copy = cluster.log("n3").copied();
        write(cluster, "b", "n2", "n3");
        write(cluster, "c", "n2", "n3");
        cluster.kill("n2");
        cluster.kill("n3");
        copy.run();
        cluster.start("n1");
        cluster.start("n3");
        write(cluster, "d", "n1", "n3");
        cluster.start("n2");
        cluster.pass(SECOND);
        assertIsApart(cluster, "n2", List.of("a", "b", "c"));
        assertThat(cluster.applied("n1")).containsExactly("a", "d");

        cluster.kill("n2");
        cluster.start("n2"); // it has to prove it again
        Told<Long> early = Told.of(cluster.node("n2").readIndex(Consistency.LINEARIZABLE));
        cluster.pass(SECOND.multipliedBy(12));
        assertThat(early.failed()).isTrue();
        assertIsApart(cluster, "n2", List.of("a", "b", "c"));
    }

    /** The operator decides for its history: the others get back what they had before they went their own way. */
    @ParameterizedTest
    @Tag("slow")
    @ValueSource(longs = {1, 2, 3, 4})
    void aNodeThatStartedApartIsReadyOnceItsHistoryIsTheGroups(long seed) {
        VirtualCluster cluster = new VirtualCluster(seed, 3).started();
        Runnable copy = loseB(cluster);
        write(cluster, "d", "n1", "n3");
        cluster.start("n2");
        Told<String> ready = Told.of(cluster.node("n2").ready().thenReturn("ready"));
        cluster.pass(SECOND);
        assertIsApart(cluster, "n2", List.of("a", "b"));

        cluster.kill("n1");
        cluster.kill("n3");
        copy.run();
        cluster.start("n3");
        cluster.pass(SECOND.multipliedBy(10));
        write(cluster, "e", "n2", "n3");

        assertThat(cluster.applied("n2")).containsExactly("a", "b", "e");
        assertThat(ready.value()).isEqualTo("ready");
    }

    /** A clone of n3 took part while its original was off. The original comes back, and does not know what the clone acknowledged. */
    @ParameterizedTest
    @Tag("slow")
    @ValueSource(longs = {1, 2, 3, 4})
    void aCloneThatTookPartLeavesTwoHistoriesToo(long seed) {
        VirtualCluster cluster = new VirtualCluster(seed, 3).started();
        write(cluster, "a", "n1", "n2", "n3");
        cluster.kill("n1");
        cluster.kill("n3");
        Runnable original = cluster.log("n3").copied();
        cluster.start("n3");
        write(cluster, "b", "n2", "n3");
        cluster.kill("n2");
        cluster.kill("n3");
        original.run();
        cluster.start("n1");
        cluster.start("n3");
        write(cluster, "d", "n1", "n3");

        cluster.start("n2");
        cluster.pass(SECOND);

        assertIsApart(cluster, "n2", List.of("a", "b"));
    }

    /** The two histories have the same terms, of two leaders each. */
    @ParameterizedTest
    @Tag("slow")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void historiesOfTheSameTermsAreToldApart(long seed) {
        VirtualCluster cluster = new VirtualCluster(seed, 3).started();
        write(cluster, "a", "n1", "n2", "n3");
        List<Runnable> copies =
                Stream.of("n1", "n2").map(id -> cluster.log(id).copied()).toList();
        elect(cluster, "n1", "n2", "n3");
        write(cluster, "b", "n1", "n2", "n3");
        write(cluster, "c", "n1", "n2", "n3");
        long term = cluster.node("n3").status().leadership().term();
        List.of("n1", "n2", "n3").forEach(cluster::kill);
        copies.forEach(Runnable::run);
        cluster.start("n1");
        cluster.start("n2");
        write(cluster, "d", "n1", "n2");
        while (cluster.node("n1").status().leadership().term() < term) {
            elect(cluster, "n1", "n2");
        }
        write(cluster, "e", "n1", "n2");
        write(cluster, "f", "n1", "n2");
        assertThat(cluster.node("n1").status().leadership().term())
                .as("the case")
                .isEqualTo(term);
        cluster.start("n3");
        cluster.pass(SECOND);
        assertIsApart(cluster, "n3", List.of("a", "b", "c"));
    }

    /** The group has only a snapshot of what stood there. It still tells the histories apart, and does not replace the other one. */
    @Test
    void aSnapshotReplacesNoOtherHistory() {
        VirtualCluster cluster = new VirtualCluster(3, 3)
                .config(VirtualCluster.CONFIG.withKeepEntries(1))
                .started();
        loseB(cluster);
        for (int i = 0; i < 6; i++) {
            write(cluster, "d" + i, "n1", "n3");
            for (String id : List.of("n1", "n3")) {
                Told.of(cluster.node(id).snapshot()).after(cluster).value();
            }
        }
        assertThat(cluster.log("n1").view("default").firstIndex()).isGreaterThan(5);
        cluster.start("n2");
        cluster.pass(SECOND);
        assertIsApart(cluster, "n2", List.of("a", "b"));
    }

    /** Only n2, which is off, still has the write "b". Answers what puts the directory of n3 back once more. */
    private static Runnable loseB(VirtualCluster cluster) {
        write(cluster, "a", "n1", "n2", "n3");
        cluster.kill("n1");
        Runnable copy = cluster.log("n3").copied();
        write(cluster, "b", "n2", "n3");
        cluster.kill("n2");
        cluster.kill("n3");
        copy.run();
        cluster.start("n1");
        cluster.start("n3");
        return copy;
    }

    private static void assertIsApart(VirtualCluster cluster, String id, List<String> itsWrites) {
        String leader = leaderOf(
                cluster,
                Stream.of("n1", "n2", "n3").filter(each -> !each.equals(id)).toArray(String[]::new));
        for (String each : List.of(id, leader)) {
            assertThat(cluster.node(each).status().alarms())
                    .filteredOn(alarm -> alarm.kind() == Alarm.Kind.TWO_HISTORIES)
                    .as(each)
                    .isNotEmpty()
                    .allSatisfy(alarm ->
                            assertThat(alarm.message()).contains("'" + id + "'", "Membership.replace(\"" + id));
        }
        Told<Long> read = Told.of(cluster.node(id).readIndex(Consistency.LINEARIZABLE));
        Told<Long> stale = Told.of(cluster.node(id).readIndex(Consistency.STALE));
        Told<Long> lease = Told.of(cluster.node(id).readIndex(Consistency.LEASE));
        Told<Integer> saved =
                Told.of(cluster.node(id).inspect(() -> cluster.applied(id).size()));
        Told<Applied<Long>> write = Told.of(cluster.node(id).propose("x"));
        Told<Long> atLeader = Told.of(cluster.node(leader).readIndex(Consistency.LINEARIZABLE));
        cluster.pass(SECOND.multipliedBy(12));
        for (Told<Long> refused : List.of(read, stale, lease)) {
            assertThat(refused.error())
                    .isInstanceOf(RaftException.NotLeader.class)
                    .hasMessageContaining("alarms");
        }
        assertThat(saved.value()).isEqualTo(itsWrites.size());
        assertThat(write.error()).isInstanceOf(RaftException.NotLeader.class);
        assertThat(atLeader.value()).isPositive();
        assertThat(cluster.applied(id)).as("its writes are still there").isEqualTo(itsWrites);
    }

    private static void elect(VirtualCluster cluster, String... running) {
        String leader = leaderOf(cluster, running);
        cluster.kill(leader);
        cluster.pass(SECOND.multipliedBy(5));
        cluster.start(leader);
        cluster.pass(SECOND.multipliedBy(5));
    }

    private static void write(VirtualCluster cluster, String command, String... running) {
        Told<Applied<Long>> written =
                Told.of(cluster.node(leaderOf(cluster, running)).propose(command));
        cluster.pass(SECOND.multipliedBy(2));
        assertThat(written.value().index()).isPositive();
    }
}
