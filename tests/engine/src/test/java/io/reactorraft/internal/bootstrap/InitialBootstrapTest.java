package io.reactorraft.internal.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.Member;
import io.reactorraft.RaftNode;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.internal.directory.Genesis;
import io.reactorraft.proto.Entry;
import io.reactorraft.replicated.Roster;
import io.reactorraft.spi.StartRefusedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the members of a list become one group, whatever each of them holds. */
class InitialBootstrapTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    @ParameterizedTest
    @ValueSource(strings = {"n1 n2", "n2 n3", "n3 n1"})
    void nobodyFoundsBeforeAllHaveAnswered(String early) {
        VirtualCluster cluster = new VirtualCluster(1, 3);
        List<String> first = List.of(early.split(" "));
        first.forEach(cluster::start);
        cluster.pass(SECOND.multipliedBy(20));
        first.forEach(id -> assertThat(cluster.log(id).lastIndex()).as(id).isZero());
        ALL.stream().filter(id -> !first.contains(id)).forEach(cluster::start);
        cluster.leader();
        cluster.pass(SECOND);
        Map<String, io.reactorraft.proto.Member> known = rosterOf(cluster);
        ALL.forEach(id -> assertThat(Objects.requireNonNull(known.get(id)).getDataId())
                .as("the first entry names each disk")
                .isNotEmpty());
    }

    /** Each lists only itself, and asks the next one. */
    @Test
    void nodesThatAskEachOtherWithListsOfTheirOwnBootstrapNoGroup() {
        VirtualCluster cluster = new VirtualCluster(1, 3);
        for (int i = 1; i <= 3; i++) {
            cluster.list("n" + i);
            cluster.startAsking("n" + i, "host" + (i % 3 + 1) + ":7000");
        }
        cluster.pass(SECOND.multipliedBy(20));
        ALL.forEach(id -> assertThat(cluster.log(id).lastIndex()).as(id).isZero());
        assertThat(cluster.node("n1").status().alarms())
                .singleElement()
                .satisfies(alarm -> assertThat(alarm.message())
                        .contains("host2:7000, which was started with the first members n2 instead of n1"));
    }

    @Test
    void firstMembersThatAlsoAskEachOtherBootstrapOneGroup() {
        VirtualCluster cluster = new VirtualCluster(1, 3);
        ALL.forEach(id -> cluster.startAsking(id, "host1:7000", "host2:7000"));
        assertThat(cluster.node(cluster.leader()).membership().members()).hasSize(3);
    }

    /** n1 ran alone, and its list was made longer. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theFounderThatHasDataLetsTheOthersIn(boolean isFirst) {
        VirtualCluster cluster = grown("n1");
        List<String> order = isFirst ? ALL : List.of("n2", "n3", "n1");
        order.forEach(id -> {
            cluster.start(id);
            cluster.pass(SECOND.multipliedBy(5));
        });
        cluster.pass(SECOND.multipliedBy(5));
        ALL.forEach(id -> assertThat(cluster.applied(id)).as(id).containsExactly("precious of n1"));
        assertThat(cluster.node("n2").membership().members()).hasSize(3).noneMatch(Member::learner);
    }

    /** Nobody can tell whose data counts. */
    @Test
    void membersThatHaveAGroupEachRefuseToBecomeOne() {
        VirtualCluster cluster = grown("n1", "n2", "n3");
        ALL.forEach(cluster::start);
        cluster.pass(SECOND.multipliedBy(20));
        ALL.forEach(id -> {
            assertThat(cluster.machine(id).failure())
                    .as(id)
                    .isInstanceOf(StartRefusedException.class)
                    .hasMessageContaining("have groups of their own")
                    .hasMessageContaining("keep the old ones");
            assertThat(cluster.applied(id)).containsExactly("precious of " + id);
        });
    }

    @Test
    void theOtherFoundersBootstrapWithoutALostFounderIfTheyAreToldTo() {
        VirtualCluster cluster = new VirtualCluster(5, 3);
        cluster.foundWithout("n3");
        List.of("n1", "n2").forEach(cluster::start);
        String leader = cluster.leader();
        assertThat(cluster.node(leader).membership().members()).hasSize(2);
        cluster.start("n3");
        cluster.pass(SECOND.multipliedBy(10));
        assertThat(cluster.node(leader).membership().members())
                .as("it came later")
                .hasSize(3);
    }

    /** Killed or emptied while the first entry goes round, at any moment of it. */
    @ParameterizedTest
    @CsvSource({"n1, false", "n2, false", "n3, false", "n1, true", "n2, true", "n3, true"})
    @Tag("slow")
    void aFounderThatIsKilledOrWipedDuringTheBootstrapRejoinsOrIsToldWhyNot(String victim, boolean emptied) {
        for (int millis = 1; millis < 260; millis += 23) {
            VirtualCluster cluster = new VirtualCluster(millis, 3);
            ALL.forEach(cluster::start);
            cluster.pass(Duration.ofMillis(millis));
            cluster.kill(victim);
            if (emptied) {
                cluster.log(victim).wipe();
            }
            cluster.pass(SECOND);
            cluster.start(victim);
            cluster.pass(SECOND.multipliedBy(12));
            String leader = cluster.leader();
            Told<Applied<Long>> written = Told.of(cluster.node(leader).propose("x"));
            cluster.pass(SECOND);
            String when = "after " + millis + " ms, leader " + leader;
            assertThat(written.value().result()).as(when).isEqualTo(1);
            Throwable failure = cluster.machine(victim).failure();
            if (failure == null) {
                assertThat(cluster.applied(victim)).as(when).containsExactly("x");
            } else {
                assertThat(emptied).as("%s: %s", when, failure).isTrue();
                assertThat(failure).as(when).hasMessageContaining("Membership.replace(\"" + victim);
            }
        }
    }

    /** The first entry names its disk, but never reached it. */
    @Test
    void aFounderThatMissedTheFirstEntryFindsItsGroupAfterAllListedPeersHaveLeft() {
        VirtualCluster cluster = new VirtualCluster(9, 3);
        ALL.forEach(cluster::start);
        for (int i = 0; i < 1_000 && cluster.log("n1").lastIndex() == 0; i++) {
            cluster.pass(Duration.ofMillis(1));
        }
        cluster.kill("n3");
        assertThat(cluster.log("n3").lastIndex()).isZero();
        cluster.leader();
        List.of("n4", "n5").forEach(id -> {
            cluster.join(id, "host1:7000", "host2:7000");
            cluster.pass(SECOND.multipliedBy(5));
        });
        for (String first : List.of("n1", "n2")) {
            Told<List<Member>> removed = Told.of(cluster.node("n5").membership().remove(first));
            cluster.pass(SECOND.multipliedBy(5));
            assertThat(removed.value()).extracting(Member::id).doesNotContain(first);
        }
        cluster.start("n3");
        cluster.pass(SECOND.multipliedBy(10));
        assertThat(cluster.node("n3").status().leadership().leaderId()).isIn("n4", "n5");
        assertThat(cluster.node("n3").membership().members()).hasSize(3);
    }

    /** The first one meets a group that is gone a moment later, and must not pass for a member of it. */
    @Test
    void aClusterThatIsEmptiedMemberByMemberIsFoundedAnew() {
        VirtualCluster cluster = new VirtualCluster(7, 3).started();
        cluster.pass(SECOND);
        cluster.kill("n1");
        cluster.log("n1").wipe();
        cluster.start("n1");
        cluster.pass(Duration.ofMillis(700));
        List.of("n2", "n3").forEach(id -> {
            cluster.kill(id);
            cluster.log(id).wipe();
            cluster.start(id);
        });
        cluster.pass(SECOND.multipliedBy(20));
        assertThat(cluster.node("n2").status().alarms())
                .singleElement()
                .satisfies(alarm -> assertThat(alarm.message()).contains("n1 (", "restart it"));
        cluster.kill("n1");
        cluster.start("n1");
        assertThat(cluster.leader()).isIn(ALL);
    }

    /** Others of its first members have founded a group since; it is the one that has the data. */
    @Test
    void aMemberThatIsLeftAloneOfAGroupGoesOn() {
        VirtualCluster cluster = new VirtualCluster(8, 3).started();
        cluster.pass(SECOND);
        String left = cluster.leader();
        List<String> others = ALL.stream().filter(id -> !id.equals(left)).toList();
        for (String id : others) {
            Told<List<Member>> removed = Told.of(cluster.node(left).membership().remove(id));
            cluster.pass(SECOND.multipliedBy(12));
            assertThat(removed.failed()).isFalse();
        }
        cluster.foundWithout(left);
        others.forEach(id -> {
            cluster.log(id).wipe();
            cluster.network.isolate(left);
            cluster.start(id);
        });
        cluster.pass(SECOND.multipliedBy(10));
        cluster.network.heal();
        cluster.pass(SECOND.multipliedBy(30));
        assertThat(cluster.machine(left).failure()).isNull();
        assertThat(cluster.node(left).status().leadership().leading()).isTrue();
    }

    @Test
    void listsThatDifferAreNamed() {
        VirtualCluster cluster = new VirtualCluster(9, 3);
        List.of("n1", "n2").forEach(cluster::start);
        cluster.list("n1", "n3");
        cluster.start("n3");
        cluster.pass(SECOND.multipliedBy(5));
        assertThat(cluster.node("n1").status().alarms())
                .singleElement()
                .satisfies(alarm -> assertThat(alarm.message())
                        .contains("n3, which was started with the first members n1, n3 instead of n1, n2, n3"));
        ALL.forEach(id -> assertThat(cluster.log(id).lastIndex()).as(id).isZero());
    }

    /** The list of each start is right, and the log's addresses are not. */
    @Test
    void allMembersComeBackAtNewAddresses() {
        VirtualCluster cluster = new VirtualCluster(11, 3).started();
        cluster.pass(SECOND);
        ALL.forEach(cluster::kill);
        ALL.forEach(id -> cluster.move(id, "new" + id.substring(1) + ":7000"));
        cluster.list("n1", "n2", "n3");
        ALL.forEach(cluster::start);
        cluster.leader();
        cluster.pass(SECOND.multipliedBy(15));
        assertThat(cluster.node("n2").membership().members())
                .extracting(Member::address)
                .containsExactlyInAnyOrder("new1:7000", "new2:7000", "new3:7000");
    }

    /** Each of these ran alone, with something written; now all of them get one list. */
    private static VirtualCluster grown(String... alone) {
        VirtualCluster cluster = new VirtualCluster(3, 3);
        for (String id : alone) {
            cluster.list(id);
            RaftNode<String, Long> node = cluster.start(id);
            Told<Applied<Long>> written = Told.of(node.propose("precious of " + id));
            cluster.pass(SECOND.multipliedBy(5));
            assertThat(written.value().result()).isEqualTo(1);
            cluster.kill(id);
        }
        cluster.nodes.clear();
        cluster.list("n1", "n2", "n3");
        return cluster;
    }

    private static Map<String, io.reactorraft.proto.Member> rosterOf(VirtualCluster cluster) {
        Told<List<Entry>> first = Told.of(cluster.log("n1").read("default", Genesis.INDEX, Genesis.INDEX + 1, 1));
        cluster.pass(SECOND);
        return Roster.EMPTY.after(first.value().get(0)).members();
    }
}
