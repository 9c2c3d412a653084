package io.reactorraft.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.RaftException;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.proto.Standing;
import io.reactorraft.proto.StateMachineKind;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An application that only elected a leader gets its first state machine, member by member. */
class FirstStateMachineTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    @Test
    void noCommandIsTakenBeforeAllMembersHaveAStateMachine() {
        VirtualCluster cluster = new VirtualCluster(171, 3);
        cluster.network.askPeers();
        ALL.forEach(id -> cluster.electOnly(id, true));
        cluster.started();
        cluster.pass(SECOND);
        restart(cluster, "n1", false);
        assertRefused(cluster, "n1", "n2, n3");
        Told.of(cluster.node("n2").snapshot()).after(cluster).value();
        restart(cluster, "n2", false);
        assertRefused(cluster, "n1", "say so: n3.");
        assertRefused(cluster, "n2", "say so: n3.");
        restart(cluster, "n3", false);
        for (String id : ALL) {
            write(cluster, id, "by " + id);
        }
        ALL.forEach(id -> assertThat(cluster.applied(id)).as(id).containsExactly("by n1", "by n2", "by n3"));
    }

    @Test
    void aMemberThatLosesItsStateMachineAppliesNothingAndSaysWhy() {
        VirtualCluster cluster = new VirtualCluster(172, 3).started();
        cluster.network.askPeers();
        write(cluster, "n1", "one");
        restart(cluster, "n2", true);
        assertThat(cluster.node("n2").status().alarms()).anySatisfy(alarm -> {
            assertThat(alarm.kind()).isEqualTo(Alarm.Kind.APPLIER_HALTED);
            assertThat(alarm.message())
                    .contains("built without a state machine")
                    .doesNotContain("skip");
        });
        write(cluster, "n1", "two");
        restart(cluster, "n2", false);
        assertThat(cluster.applied("n2")).containsExactly("one", "two");
    }

    @Test
    void aMemberWithoutAStateMachineRefusesASnapshotThatHasAState() {
        VirtualCluster cluster = new VirtualCluster(173, 1).started();
        write(cluster, "n1", "one");
        Told.of(cluster.node("n1").snapshot()).after(cluster).value();
        restart(cluster, "n1", true);
        assertThat(cluster.machine("n1").failure()).hasMessageContaining("this member was built without one");
        restart(cluster, "n1", false);
        assertThat(cluster.applied("n1")).containsExactly("one");
    }

    /** A transport need not tell whether a peer has a state machine, and nearly all peers have one. */
    @Test
    void aGroupOfAnEarlierReleaseTakesItsFirstCommandIfNoMemberSaysThatItLacksAStateMachine() {
        VirtualCluster cluster = ofAnEarlierRelease(175);
        cluster.started();
        write(cluster, cluster.leader(), "one");
        ALL.forEach(id -> assertThat(cluster.applied(id)).as(id).containsExactly("one"));
    }

    @Test
    void aSnapshotWithoutTheCommandsThatItsMemberPassedOverIsRefused() {
        VirtualCluster cluster = ofAnEarlierRelease(176);
        cluster.started();
        String only = cluster.follower();
        restart(cluster, only, true);
        write(cluster, cluster.leader(), "one");
        Told.of(cluster.node(only).snapshot()).after(cluster).value();
        restart(cluster, only, false);
        assertThat(cluster.machine(only).failure()).hasMessageContaining("lacks the state of the state machine");
    }

    private static VirtualCluster ofAnEarlierRelease(long seed) {
        VirtualCluster cluster = new VirtualCluster(seed, 3);
        cluster.foundedByAnEarlierVersion("n1", "n2", "n3");
        ALL.forEach(id -> says(cluster, id, StateMachineKind.STATE_MACHINE_NOT_SAID));
        return cluster;
    }

    private static void says(VirtualCluster cluster, String id, StateMachineKind kind) {
        Standing standing =
                Standing.newBuilder().setRulesVersion(1).setStateMachine(kind).build();
        cluster.network.says(id, standing);
    }

    private static void write(VirtualCluster cluster, String id, String command) {
        cluster.leader();
        cluster.pass(SECOND);
        Told.of(cluster.node(id).propose(command)).after(cluster).value();
        cluster.pass(SECOND);
    }

    private static void assertRefused(VirtualCluster cluster, String id, String whom) {
        cluster.leader();
        cluster.pass(SECOND);
        assertThat(Told.of(cluster.node(id).propose("too early")).after(cluster).error())
                .isInstanceOf(RaftException.Overloaded.class)
                .hasMessageContaining("takes no commands before all members have a state machine")
                .hasMessageContaining(whom);
    }

    private static void restart(VirtualCluster cluster, String id, boolean only) {
        cluster.node(id).stop().subscribe(nothing -> {}, error -> {});
        cluster.pass(SECOND.multipliedBy(10));
        cluster.electOnly(id, only);
        cluster.start(id);
        cluster.pass(SECOND.multipliedBy(5));
    }
}
