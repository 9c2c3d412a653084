package io.reactorraft.internal.bootstrap;

import static io.reactorraft.ClusterSteps.stop;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.Applied;
import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.StartRefusedException.Kind;
import io.reactorraft.spi.Transport.Refusal;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** First members come back with empty disks, and are started as they were when they founded the group. */
class LostFoundersTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void besideASurvivorWipedFoundersEndInsteadOfBeginningAnotherGroup(long seed) {
        VirtualCluster cluster = written(seed);
        stop(cluster, "n1", "n2", "n3");
        long last = cluster.log("n1").lastIndex();
        List.of("n2", "n3").forEach(id -> cluster.log(id).wipe());
        startSurvivorFirst(cluster);
        cluster.pass(SECOND.multipliedBy(10));
        List.of("n2", "n3").forEach(id -> {
            assertThat(cluster.machine(id).failure())
                    .as("seed %d, %s", seed, id)
                    .isInstanceOfSatisfying(
                            StartRefusedException.class,
                            refused -> assertThat(refused.kind()).isEqualTo(Kind.WIPED))
                    .hasMessageContaining("Membership.replace(\"" + id);
            assertThat(cluster.log(id).lastIndex()).as("it founded nothing").isZero();
        });
        assertThat(cluster.log("n1").lastIndex()).isEqualTo(last);
    }

    @ParameterizedTest
    @ValueSource(longs = {61, 62, 63, 64, 65})
    void besideASurvivorThatStillReadsItsLogWipedFoundersWaitForItsVerdict(long seed) {
        VirtualCluster cluster = written(seed);
        stop(cluster, "n1", "n2", "n3");
        List.of("n2", "n3").forEach(id -> cluster.log(id).wipe());
        cluster.log("n1").forgetEntries(true);
        cluster.log("n1").rangeTime(SECOND.multipliedBy(4));
        List.of("n1", "n2", "n3").forEach(cluster::start);
        cluster.pass(SECOND.multipliedBy(20));
        List.of("n2", "n3").forEach(id -> {
            assertThat(cluster.log(id).lastIndex())
                    .as("seed %d: %s founded nothing", seed, id)
                    .isZero();
            assertThat(cluster.machine(id).failure())
                    .as("seed %d, %s", seed, id)
                    .hasMessageContaining("member replace");
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {11, 12, 13, 14, 15})
    void aForcedSurvivorLetsWipedFoundersIn(long seed) {
        VirtualCluster cluster = written(seed);
        stop(cluster, "n1", "n2", "n3");
        List.of("n2", "n3").forEach(id -> cluster.log(id).wipe());
        cluster.force("n1", "n1", cluster.log("n1").lastIndex());
        startSurvivorFirst(cluster);
        cluster.pass(SECOND.multipliedBy(10));
        List.of("n2", "n3")
                .forEach(id -> assertThat(cluster.applied(id))
                        .as("seed %d, %s", seed, id)
                        .containsExactly("first", "second"));
        assertThat(cluster.node("n1").status().leadership().leading()).isTrue();
    }

    /** It died before the first entry was on its disk, and comes back while it is to be removed. */
    @Test
    void aFounderThatMissedTheFirstEntryIsAMemberUntilItIsRemoved() {
        VirtualCluster cluster = new VirtualCluster(71, 3);
        cluster.log("n3").stall();
        cluster.started();
        cluster.kill("n3");
        cluster.nodes.remove("n3");
        List<Member> next = List.of(cluster.member("n1"), cluster.member("n2"), cluster.member("n4"));
        Told<List<Member>> change =
                Told.of(cluster.node(cluster.leader()).membership().reconcile(next));
        cluster.pass(SECOND);
        cluster.log("n3").recover();
        cluster.network.lose(message -> message.getTo().equals("n3"));
        cluster.start("n3");
        cluster.pass(SECOND);
        cluster.network.lose(message -> false);
        cluster.pass(SECOND.multipliedBy(2));
        assertThat(cluster.machine("n3").failure()).isNull();
        assertThat(cluster.log("n3").lastIndex()).isPositive();
        assertThat(change.done()).as("n4 is not there yet").isFalse();
    }

    @ParameterizedTest
    @ValueSource(longs = {21, 22, 23})
    void wipedFoundersThatWereRemovedAreToldSo(long seed) {
        VirtualCluster cluster = written(seed);
        cluster.join("n4", "host1:7000", "host2:7000");
        cluster.join("n5", "host1:7000", "host2:7000");
        cluster.pass(SECOND.multipliedBy(5));
        for (String id : List.of("n2", "n3")) {
            Told<List<Member>> removed = Told.of(cluster.node("n1").membership().remove(id));
            cluster.pass(SECOND.multipliedBy(6));
            assertThat(removed.value()).extracting(Member::id).doesNotContain(id);
        }
        List.of("n2", "n3").forEach(id -> {
            cluster.log(id).wipe();
            cluster.start(id);
        });
        cluster.pass(SECOND.multipliedBy(10));
        List.of("n2", "n3").forEach(id -> {
            assertThat(cluster.machine(id).failure())
                    .as("seed %d, %s", seed, id)
                    .isInstanceOf(StartRefusedException.class)
                    .hasMessageContaining("was removed");
            assertThat(cluster.log(id).lastIndex()).isZero();
        });
    }

    @Test
    void aReplacedFounderComesBackThoughALaggingPeerStillRefusesIt() {
        VirtualCluster cluster = written(31);
        String leader = cluster.leader();
        String lost = cluster.follower();
        String lagging = List.of("n1", "n2", "n3").stream()
                .filter(id -> !id.equals(leader) && !id.equals(lost))
                .findFirst()
                .orElseThrow();
        stop(cluster, lost);
        cluster.log(lost).wipe();
        Told<List<Member>> replaced = Told.of(cluster.node(leader).membership().replace(lost));
        cluster.pass(SECOND);
        assertThat(replaced.done()).isTrue();
        cluster.start(lost);
        cluster.pass(Duration.ofMillis(20));
        cluster.network.tell(lost, lagging, new Refusal(Verdict.WIPED, "it was another one"));
        cluster.pass(SECOND.multipliedBy(10));
        assertThat(cluster.machine(lost).failure()).isNull();
        assertThat(cluster.applied(lost)).containsExactly("first", "second");
    }

    @ParameterizedTest
    @ValueSource(longs = {41, 42, 43})
    void wipedFoundersWaitWhileTheSurvivorIsAway(long seed) {
        VirtualCluster cluster = written(seed);
        stop(cluster, "n1", "n2", "n3");
        long last = cluster.log("n1").lastIndex();
        List.of("n2", "n3").forEach(id -> {
            cluster.log(id).wipe();
            cluster.start(id);
        });
        cluster.pass(SECOND.multipliedBy(30));
        for (String id : List.of("n2", "n3")) {
            assertThat(cluster.log(id).lastIndex()).as("seed %d, %s", seed, id).isZero();
            assertThat(alarms(cluster, id)).singleElement().satisfies(alarm -> {
                assertThat(alarm.kind()).isEqualTo(Alarm.Kind.NOT_FOUNDED);
                assertThat(alarm.message()).contains("It waits for n1 (").doesNotContain("n2", "n3");
            });
        }
        cluster.start("n1");
        cluster.pass(SECOND.multipliedBy(10));
        assertThat(cluster.log("n1").lastIndex()).isEqualTo(last);
        assertThat(cluster.machine("n2").failure()).hasMessageContaining("Membership.replace(\"n2\")");
    }

    /** The operator takes n1 for lost, and it is not. */
    @Test
    void aGroupThatWasFoundedWithoutTheSurvivorIsNotMergedWithTheSurvivorsGroup() {
        VirtualCluster cluster = written(45);
        stop(cluster, "n1", "n2", "n3");
        long last = cluster.log("n1").lastIndex();
        cluster.foundWithout("n1");
        List.of("n2", "n3").forEach(id -> {
            cluster.log(id).wipe();
            cluster.start(id);
        });
        assertThat(cluster.leader()).isIn("n2", "n3");
        cluster.start("n1");
        cluster.pass(SECOND.multipliedBy(10));
        for (String id : List.of("n1", "n2", "n3")) {
            assertThat(alarms(cluster, id)).as(id).extracting(Alarm::kind).contains(Alarm.Kind.TWO_GROUPS);
        }
        assertThat(cluster.log("n1").lastIndex()).as("nothing is merged").isEqualTo(last);
        assertThat(cluster.applied("n1")).isSubsetOf("first", "second");
    }

    /** Their logs have the same terms at the same indexes, and would be taken for one. */
    @Test
    @Tag("slow")
    void aSoleFounderThatBeganAnewIsNotMergedWithTheGroupThatItLeft() {
        VirtualCluster cluster = new VirtualCluster(81, 1).started();
        cluster.join("n2", "host1:7000");
        cluster.join("n3", "host1:7000");
        cluster.pass(SECOND.multipliedBy(10));
        assertThat(cluster.node("n2").membership().members()).hasSize(3);
        stop(cluster, "n1");
        String leader = cluster.leader();
        Told<List<Member>> replaced = Told.of(cluster.node(leader).membership().replace("n1"));
        cluster.pass(SECOND);
        assertThat(replaced.done()).isTrue();
        cluster.log("n1").wipe();
        cluster.network.isolate("n1");
        cluster.start("n1");
        Told<Applied<Long>> alone = Told.of(cluster.node("n1").propose("alone"));
        cluster.pass(SECOND.multipliedBy(3));
        assertThat(alone.value().index()).isPositive();
        long last = cluster.log("n1").lastIndex();
        cluster.network.heal();
        for (int i = 0; i < 15_000 && cluster.machine("n1").failure() == null; i++) {
            cluster.node("n1")
                    .propose("alone")
                    .subscribe(applied -> {}, refused -> {}); // something is always in flight
            cluster.pass(Duration.ofMillis(1));
            last = Math.max(last, cluster.log("n1").lastIndex());
        }
        assertThat(cluster.machine("n1").failure())
                .isInstanceOfSatisfying(
                        StartRefusedException.class,
                        refused -> assertThat(refused.kind()).isEqualTo(Kind.WIPED))
                .hasMessageContaining("is alone in a group of its own");
        assertThat(cluster.log("n1").lastIndex()).isGreaterThanOrEqualTo(last);
        assertThat(cluster.applied("n1")).containsOnly("alone");
    }

    /** What it reads first names it as the only voter, by the disk that is lost, and nobody else. */
    @Test
    void aSoleFounderThatWasReplacedReadsTheGroupsLogPieceByPiece() {
        VirtualCluster cluster = new VirtualCluster(82, 1)
                .config(RaftConfig.defaults().withMaxAppendBytes(1).withKeepEntries(10_000))
                .started();
        for (int i = 0; i < 100; i++) {
            Told<Applied<Long>> told = Told.of(cluster.node("n1").propose("w" + i));
            cluster.pass(Duration.ofMillis(50));
            assertThat(told.done()).isTrue();
        }
        cluster.join("n2", "host1:7000");
        cluster.join("n3", "host1:7000");
        cluster.pass(SECOND.multipliedBy(10));
        stop(cluster, "n1");
        Told<List<Member>> replaced =
                Told.of(cluster.node(cluster.leader()).membership().replace("n1"));
        cluster.pass(SECOND);
        assertThat(replaced.done()).isTrue();
        cluster.joinAnew("n1", "host2:7000", "host3:7000");
        for (int i = 0; i < 2_000 && cluster.applied("n1").size() < 100; i++) {
            cluster.pass(Duration.ofMillis(10));
            assertThat(cluster.node("n1").status().leadership().leading()).isFalse();
        }
        assertThat(cluster.machine("n1").failure()).isNull();
        assertThat(cluster.applied("n1")).hasSize(100);
    }

    /** Who is not there yet can refuse nobody. */
    private static void startSurvivorFirst(VirtualCluster cluster) {
        cluster.start("n1");
        cluster.pass(Duration.ofMillis(500));
        List.of("n2", "n3").forEach(cluster::start);
    }

    private static List<Alarm> alarms(VirtualCluster cluster, String id) {
        return cluster.node(id).status().alarms();
    }

    private static VirtualCluster written(long seed) {
        VirtualCluster cluster = new VirtualCluster(seed, 3).started();
        for (String command : List.of("first", "second")) {
            Told<Applied<Long>> told = Told.of(cluster.node(cluster.leader()).propose(command));
            cluster.pass(SECOND);
            assertThat(told.value().index()).isPositive();
        }
        return cluster;
    }
}
