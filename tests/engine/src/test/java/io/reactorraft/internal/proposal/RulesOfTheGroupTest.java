package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.RaftNode;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.internal.apply.ApplierHalt;
import io.reactorraft.proto.Payload;
import io.reactorraft.proto.Standing;
import io.reactorraft.replicated.NewerRulesException;
import io.reactorraft.replicated.RuntimeState;
import io.reactorraft.spi.PeerStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which version of the rules a state machine is to follow, while the members' code differs. */
class RulesOfTheGroupTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    /** Every node hears that the member is there, and knows these rules. */
    private static void says(VirtualCluster cluster, String id, boolean reachable, int version) {
        Standing standing = Standing.newBuilder().setRulesVersion(version).build();
        cluster.network.knows(
                new PeerStatus(id, reachable, Instant.EPOCH, null, null, null, Duration.ZERO, Duration.ZERO, standing));
    }

    private static void write(VirtualCluster cluster, String command) {
        cluster.pass(SECOND);
        Told.of(cluster.node(cluster.leader()).propose(command)).after(cluster).value();
        cluster.pass(SECOND);
    }

    @Test
    void theGroupGoesOnToLaterRulesOnceAllMembersKnowThem() {
        VirtualCluster cluster = new VirtualCluster(161, 3);
        List.of("n1", "n2", "n3").forEach(id -> cluster.upgrade(id, 3));
        cluster.started();
        List<String> others = cluster.nodes.keySet().stream()
                .filter(id -> !id.equals(cluster.leader()))
                .toList();
        write(cluster, "nobody has said anything");
        says(cluster, others.get(0), true, 3);
        write(cluster, "one has not");
        says(cluster, others.get(1), false, 2);
        write(cluster, "one is away");
        says(cluster, others.get(1), true, 2);
        write(cluster, "all know the second");
        says(cluster, others.get(1), true, 3);
        write(cluster, "all know the third");
        for (String id : cluster.nodes.keySet()) {
            assertThat(cluster.machine(id).versions).as(id).containsExactly(1, 1, 1, 2, 3);
        }
    }

    @Test
    void aNodeThatDoesNotKnowTheRulesAppliesNothingAndSaysWhy() {
        VirtualCluster cluster = new VirtualCluster(162, 1);
        cluster.upgrade("n1", 2);
        cluster.started();
        write(cluster, "by later rules");
        RaftNode<String, Long> old = restart(cluster, 1);
        assertThat(cluster.applied("n1")).isEmpty();
        assertThat(old.status().alarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.kind()).isEqualTo(Alarm.Kind.APPLIER_HALTED);
            assertThat(alarm.message()).contains("version 2 of the rules").doesNotContain("skip");
        });
        restart(cluster, 2);
        assertThat(cluster.applied("n1")).containsExactly("by later rules");
        assertThat(cluster.machine("n1").versions).containsExactly(2);
    }

    @Test
    void noStateOfLaterRulesIsLoaded() {
        VirtualCluster cluster = new VirtualCluster(163, 1);
        cluster.upgrade("n1", 2);
        cluster.started();
        write(cluster, "by later rules");
        Told.of(cluster.node("n1").snapshot()).after(cluster).value();
        RaftNode<String, Long> old = restart(cluster, 1);
        assertThat(Told.of(old.closed()).error()).hasMessageContaining("version 2 of the rules");
        restart(cluster, 2);
        write(cluster, "goes on");
        assertThat(cluster.applied("n1")).containsExactly("by later rules", "goes on");
        assertThat(cluster.machine("n1").versions).containsExactly(2);
    }

    private static RaftNode<String, Long> restart(VirtualCluster cluster, int version) {
        cluster.node("n1").stop().subscribe(nothing -> {}, error -> {});
        cluster.pass(Duration.ofSeconds(10));
        cluster.upgrade("n1", version);
        RaftNode<String, Long> node = cluster.start("n1");
        cluster.pass(Duration.ofSeconds(5));
        return node;
    }

    @Test
    void anEntryThatOnlyThisMemberKnowsTooLittleForIsNoPoison() {
        ApplierHalt tooOld = new ApplierHalt("n1", 7, "", new NewerRulesException(2, 1), ApplierHalt.Write.NEW);
        ApplierHalt poisoned =
                new ApplierHalt("n1", 7, "", new IllegalStateException("poisoned"), ApplierHalt.Write.NEW);
        assertThat(tooOld.isFreedBy(7)).isFalse();
        assertThat(poisoned.isFreedBy(7)).isTrue();
        assertThat(poisoned.isFreedBy(8)).isFalse();
    }

    /** Logs of earlier releases hold entries of whatever each leader knew. */
    @Test
    void theVersionNeverFalls() {
        RuntimeState shared = new RuntimeState();
        assertThat(shared.rulesVersion()).isEqualTo(RuntimeState.FIRST_RULES);
        shared.entered(Payload.newBuilder().setRulesVersion(2).build());
        shared.entered(Payload.newBuilder().setRulesVersion(1).build());
        assertThat(shared.rulesVersion()).isEqualTo(2);
        RuntimeState restored = new RuntimeState();
        restored.restore(shared.capture().build());
        assertThat(restored.rulesVersion()).isEqualTo(2);
    }
}
