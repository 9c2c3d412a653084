package io.reactorraft.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.reactorraft.Alarm;
import io.reactorraft.Applied;
import io.reactorraft.Consistency;
import io.reactorraft.Ending;
import io.reactorraft.Member;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.Session;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A state machine that fails in a way that is no answer: that applier halts, and nothing else does. */
class HaltedApplierTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    @Test
    void theNodeGoesOnWithRaftAndSaysWhereItHaltedAndWhatToDo() {
        VirtualCluster cluster = new VirtualCluster(61, 1).started();
        RaftNode<String, Long> node = cluster.node("n1");
        Told<Applied<Long>> poison = Told.of(node.propose("poison"));
        cluster.pass(SECOND);
        assertThat(poison.error()).isInstanceOf(RaftException.OutcomeUnknown.class);
        assertThat(node.status().leadership().leading()).isTrue();
        assertThat(node.status().alarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.kind()).isEqualTo(Alarm.Kind.APPLIER_HALTED);
            assertThat(alarm.message()).contains("index 3", "poisoned", "skip(3)");
        });
        assertThat(Told.of(node.propose("behind")).after(cluster).error())
                .isInstanceOf(RaftException.Stopped.class)
                .hasMessageContaining("index 3")
                .hasRootCauseMessage("poisoned");
        assertThat(Told.of(node.read(() -> 1)).after(cluster).error()).hasMessageContaining("index 3");
        assertThat(Told.of(node.readIndex(Consistency.STALE)).after(cluster).error())
                .hasMessageContaining("index 3");
    }

    @Test
    void aPoisonEntryIsPassedOverByAllReplicasAlike() {
        VirtualCluster cluster = new VirtualCluster(62, 3).started();
        cluster.pass(SECOND);
        Told.of(cluster.node(cluster.leader()).propose("before")).after(cluster);
        Told<Applied<Long>> poison = Told.of(cluster.node(cluster.leader()).propose("poison"));
        List<Told<Applied<Long>>> behind = IntStream.range(0, 5)
                .mapToObj(i -> Told.of(cluster.node(cluster.leader()).propose("behind " + i)))
                .toList();
        cluster.pass(Duration.ofSeconds(5));
        assertThat(poison.error()).isInstanceOf(RaftException.OutcomeUnknown.class);
        assertThat(behind)
                .allSatisfy(each -> assertThat(each.error()).isInstanceOf(RaftException.OutcomeUnknown.class));
        Told<Void> freed = Told.of(cluster.node("n1").skip(poisonIndex(cluster, "n1")));
        cluster.pass(Duration.ofSeconds(3));
        assertThat(freed.done()).isTrue();
        assertThat(freed.failed()).isFalse();
        for (String id : List.of("n1", "n2", "n3")) {
            assertThat(cluster.node(id).status().alarms()).isEmpty();
            assertThat(cluster.snapshots(id).tried())
                    .as("a corrected state machine does not meet the entry again")
                    .isEqualTo(1);
            assertThat(cluster.applied(id))
                    .containsExactly("before", "behind 0", "behind 1", "behind 2", "behind 3", "behind 4");
        }
        assertThat(Told.of(cluster.node("n1").propose("goes on"))
                        .after(cluster)
                        .value()
                        .result())
                .isEqualTo(7);
    }

    @Test
    void aReplicaThatReplaysTheLogLaterPassesOverASkippedEntry() {
        VirtualCluster cluster = new VirtualCluster(63, 1).started();
        Told.of(cluster.node("n1").propose("poison")).after(cluster);
        Told.of(cluster.node("n1").skip(3)).after(cluster);
        Told.of(cluster.node("n1").propose("behind")).after(cluster).value();
        Told.of(cluster.node("n1").stop());
        cluster.pass(Duration.ofSeconds(10));
        cluster.log("n1").forgetEntries(true);
        RaftNode<String, Long> again = cluster.start("n1");
        Told<Void> ready = Told.of(again.ready());
        cluster.pass(Duration.ofSeconds(5));
        assertThat(ready.done()).isTrue();
        assertThat(ready.failed()).isFalse();
        assertThat(cluster.applied("n1")).containsExactly("behind");
        assertThat(again.status().alarms()).isEmpty();
    }

    /** The log is on disk alone then, and the founding entry in the same range as the poison. */
    @ParameterizedTest
    @CsvSource({"65, 1", "66, 3", "67, 3"})
    void aPoisonEntryIsPassedOverEvenAfterARestartOfAll(long seed, int members) {
        VirtualCluster cluster = new VirtualCluster(seed, members).started();
        cluster.pass(SECOND);
        Told.of(cluster.node(cluster.leader()).propose("poison"));
        cluster.pass(Duration.ofSeconds(5));
        long poison = poisonIndex(cluster, "n1");
        List<String> ids = List.copyOf(cluster.nodes.keySet());
        ids.forEach(id -> Told.of(cluster.node(id).stop()));
        cluster.pass(Duration.ofSeconds(30));
        for (String id : ids) {
            cluster.log(id).forgetEntries(true);
            cluster.start(id);
        }
        cluster.pass(Duration.ofSeconds(10));

        Told<Void> skipped = Told.of(cluster.node("n1").skip(poison));
        cluster.pass(Duration.ofSeconds(10));
        assertThat(skipped.done()).isTrue();
        assertThat(skipped.failed()).isFalse();
        assertThat(Told.of(cluster.node("n1").propose("goes on"))
                        .after(cluster)
                        .value()
                        .result())
                .isEqualTo(1);
    }

    @Test
    void whereOnlyOneMemberFailsItHandsOverAndTheOthersGoOn() {
        VirtualCluster cluster = new VirtualCluster(64, 3).started();
        cluster.pass(SECOND);
        String broken = cluster.leader();
        Told.of(cluster.node(broken).propose("poison for " + broken));
        cluster.pass(Duration.ofSeconds(3));
        String next = cluster.leader();
        assertThat(next).isNotEqualTo(broken);
        assertThat(Told.of(cluster.node(next).propose("goes on")).after(cluster).value())
                .isNotNull();
        assertThat(cluster.node(broken).status().alarms()).hasSize(1);
        long there = poisonIndex(cluster, broken);
        assertThat(Told.of(cluster.node(next).skip(there)).after(cluster).error())
                .as("the others have applied it")
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("restart or replace");
        assertThat(Told.of(cluster.node(broken).propose("x")).after(cluster).error())
                .isInstanceOf(RaftException.Stopped.class);
    }

    @Test
    void aProposalAtAnotherMemberReportsThatTheLeaderHasHalted() {
        VirtualCluster cluster = new VirtualCluster(612, 1).started();
        cluster.pass(SECOND);
        Told.of(cluster.node("n1").membership().add(Member.learner("n2", "host2:7000")));
        cluster.pass(SECOND);
        RaftNode<String, Long> learner = cluster.join("n2", "host1:7000");
        cluster.pass(Duration.ofSeconds(3));
        Told.of(cluster.node("n1").propose("poison for n1"));
        Told<Applied<Long>> behind = Told.of(learner.propose("behind"));
        cluster.pass(Duration.ofSeconds(5));
        assertThat(behind.error())
                .isInstanceOf(RaftException.NotLeader.class)
                .hasMessageContaining("the leader takes no proposals: default/n1 could not apply the entry at index");
    }

    /** Whether or not the others are told that its process is gone, and though the one that halted may win the first election. */
    @ParameterizedTest
    @CsvSource({
        "611, true",
        "612, true",
        "613, true",
        "614, false",
        "615, false",
        "616, false",
        "617, false",
        "618, false"
    })
    void aHaltedMemberDoesNotKeepLeadershipWhenItsSuccessorDies(long seed, boolean told) {
        VirtualCluster cluster = new VirtualCluster(seed, 3).started();
        cluster.pass(SECOND);
        String broken = cluster.leader();
        Told.of(cluster.node(broken).propose("poison for " + broken));
        cluster.pass(Duration.ofSeconds(3));
        String next = cluster.leader();
        String healthy = List.of("n1", "n2", "n3").stream()
                .filter(id -> !id.equals(broken) && !id.equals(next))
                .findFirst()
                .orElseThrow();
        cluster.network.isolate(next);
        if (told) {
            cluster.network.tellGone(broken, next);
            cluster.network.tellGone(healthy, next);
        }
        cluster.pass(told ? Duration.ofMillis(200) : Duration.ofSeconds(5));
        assertThat(cluster.node(healthy).status().leadership().leading())
                .as("seed %d", seed)
                .isTrue();
        assertThat(Told.of(cluster.node(healthy).propose("goes on"))
                        .after(cluster)
                        .value())
                .isNotNull();
    }

    @Test
    void whereAllFailLeadershipDoesNotRunInCircles() {
        VirtualCluster cluster = new VirtualCluster(65, 3).started();
        cluster.pass(SECOND);
        long before = cluster.node(cluster.leader()).status().leadership().term();
        Told.of(cluster.node(cluster.leader()).propose("poison"));
        cluster.pass(Duration.ofSeconds(50));
        long terms = cluster.nodes.values().stream()
                        .mapToLong(node -> node.status().leadership().term())
                        .max()
                        .orElseThrow()
                - before;
        assertThat(terms).as("each member may hand over once a minute").isBetween(1L, 3L);
    }

    @Test
    void onlyTheEntryThatHaltedTheLeaderCanBeSkipped() {
        VirtualCluster cluster = new VirtualCluster(66, 1).started();
        Told.of(cluster.node("n1").propose("fine")).after(cluster);
        assertThat(Told.of(cluster.node("n1").skip(3)).after(cluster).error())
                .isInstanceOf(RaftException.Rejected.class);
        assertThat(Told.of(cluster.node("n1").skip(99)).after(cluster).error())
                .isInstanceOf(RaftException.Rejected.class);
        assertThatIllegalArgumentException().isThrownBy(() -> cluster.node("n1").skip(0));
    }

    @Test
    void aHaltedNodeStopsInOrder() {
        VirtualCluster cluster = new VirtualCluster(67, 1).started();
        Told.of(cluster.node("n1").propose("poison")).after(cluster);
        Told<Ending> closed = Told.of(cluster.node("n1").closed());
        cluster.node("n1").stop().subscribe();
        cluster.pass(Duration.ofSeconds(10));
        assertThat(closed.value()).isEqualTo(Ending.STOPPED);
    }

    @Test
    void twoPoisonEntriesAreFreedOneAfterTheOther() {
        VirtualCluster cluster = new VirtualCluster(68, 1).started();
        Told.of(cluster.node("n1").propose("poison"));
        Told.of(cluster.node("n1").propose("between"));
        Told.of(cluster.node("n1").propose("poison"));
        Told.of(cluster.node("n1").propose("after"));
        cluster.pass(SECOND);
        Told<Void> first = Told.of(cluster.node("n1").skip(3));
        cluster.pass(SECOND);
        assertThat(cluster.applied("n1")).containsExactly("between");
        Told<Void> second = Told.of(cluster.node("n1").skip(5));
        cluster.pass(SECOND);
        assertThat(cluster.applied("n1")).containsExactly("between", "after");
        assertThat(second.done()).isTrue();
        assertThat(second.failed()).isFalse();
        assertThat(first.done()).isTrue();
    }

    @Test
    void whatWasPassedOverIsRejectedForItsSessionSoThatARetryIsNotPoisonAgain() {
        VirtualCluster cluster = new VirtualCluster(69, 3).started();
        cluster.pass(SECOND);
        String leader = cluster.leader();
        Session<String, Long> session =
                Told.of(cluster.node(leader).session()).after(cluster).value();
        Mono<Applied<Long>> poison = session.propose("poison");
        assertThat(Told.of(poison).after(cluster).error()).isInstanceOf(RaftException.OutcomeUnknown.class);
        cluster.pass(Duration.ofSeconds(5));
        Told.of(cluster.node(leader).skip(poisonIndex(cluster, leader)));
        cluster.pass(Duration.ofSeconds(3));
        assertThat(Told.of(poison).after(cluster).error())
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("passed over");
        assertThat(Told.of(session.propose("goes on")).after(cluster).value().result())
                .isEqualTo(1);
        for (String id : List.of("n1", "n2", "n3")) {
            assertThat(cluster.node(id).status().alarms()).isEmpty();
        }
    }

    @Test
    void commandsThatFollowASkippedEntryInItsStreamArePassedOver() {
        VirtualCluster cluster = new VirtualCluster(70, 3).started();
        cluster.pass(SECOND);
        String leader = cluster.leader();
        Told<List<Applied<Long>>> stream = Told.of(cluster.node(leader)
                .proposeAll(Flux.just("a", "poison", "b", "c"))
                .collectList());
        cluster.pass(Duration.ofSeconds(5));
        assertThat(stream.error()).isInstanceOf(RaftException.OutcomeUnknown.class);
        Told.of(cluster.node(leader).skip(poisonIndex(cluster, leader)));
        cluster.pass(Duration.ofSeconds(3));
        Told.of(cluster.node(leader).propose("of somebody else")).after(cluster).value();
        cluster.pass(SECOND);
        for (String id : List.of("n1", "n2", "n3")) {
            assertThat(cluster.applied(id)).containsExactly("a", "of somebody else");
        }
    }

    /** Where this member says that it halted. */
    private static long poisonIndex(VirtualCluster cluster, String id) {
        String message = cluster.node(id).status().alarms().get(0).message();
        return Long.parseLong(message.replaceAll("(?s).*entry at index (\\d+) .*", "$1"));
    }
}
