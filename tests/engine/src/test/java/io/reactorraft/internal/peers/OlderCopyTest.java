package io.reactorraft.internal.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.spi.StartRefusedException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member's directory is put back from a copy that was made earlier. */
class OlderCopyTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void anOlderCopyIsRefusedLikeALostDisk(long seed) {
        VirtualCluster cluster = new VirtualCluster(seed, 3).started();
        write(cluster, "a");
        String follower = cluster.follower();
        Runnable copy = cluster.log(follower).copied();
        write(cluster, "b");
        cluster.kill(follower);
        copy.run();
        cluster.start(follower);
        cluster.pass(SECOND.multipliedBy(8));
        assertThat(cluster.machine(follower).failure())
                .isInstanceOfSatisfying(
                        StartRefusedException.class,
                        refused -> assertThat(refused.kind()).isEqualTo(StartRefusedException.Kind.WIPED))
                .hasMessageContaining("is an older copy: it ends at entry")
                .hasMessageContaining("Membership.replace(\"" + follower);
    }

    /** The write is on the old leader's disk, which is away, and was on the one that went back in time. */
    @Test
    void anOlderCopyElectsNoLeaderThatLacksAcknowledgedEntries() {
        VirtualCluster cluster = new VirtualCluster(5, 3).started();
        cluster.network.askPeers();
        write(cluster, "a");
        String leader = cluster.leader();
        List<String> others = List.of("n1", "n2", "n3").stream()
                .filter(id -> !id.equals(leader))
                .toList();
        String old = others.get(0);
        String lagging = others.get(1);
        Runnable copy = cluster.log(old).copied();
        cluster.network.lose(message -> message.getTo().equals(lagging));
        write(cluster, "b");
        cluster.pass(SECOND.multipliedBy(2));
        cluster.kill(old);
        cluster.kill(leader);
        copy.run();
        cluster.network.lose(message -> false);
        cluster.start(old);
        cluster.pass(SECOND.multipliedBy(20));
        assertThat(cluster.node(lagging).status().leadership().leading()).isFalse();
        assertThat(cluster.node(old).status().leadership().leading()).isFalse();
        cluster.start(leader);
        cluster.pass(SECOND.multipliedBy(10));
        assertThat(cluster.applied(lagging)).as("nothing is lost").containsExactly("a", "b");
    }

    @Test
    void aMemberThatJoinedLaterRefusesTheLeadersOlderCopy() {
        VirtualCluster cluster = new VirtualCluster(7, 1).started();
        cluster.network.askPeers();
        cluster.join("n4", "host1:7000");
        cluster.pass(SECOND.multipliedBy(10));
        write(cluster, "a");
        Runnable copy = cluster.log("n1").copied();
        write(cluster, "b");
        cluster.pass(SECOND.multipliedBy(5));
        cluster.kill("n1");
        copy.run();
        cluster.start("n1");
        cluster.pass(SECOND.multipliedBy(8));
        assertThat(cluster.machine("n1").failure())
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("is an older copy");
    }

    /** It lacks only what nobody was told of. */
    @Test
    void aMemberThatCrashesAndHoldsAllThatItHadAcknowledgedIsWelcome() {
        VirtualCluster cluster = new VirtualCluster(6, 3).started();
        write(cluster, "a");
        String follower = cluster.follower();
        for (int i = 0; i < 5; i++) {
            cluster.node(cluster.leader()).propose("w" + i).subscribe(applied -> {}, unknown -> {});
            cluster.pass(Duration.ofMillis(2));
            cluster.log(follower).crash();
            cluster.kill(follower);
            cluster.start(follower);
            cluster.pass(SECOND.multipliedBy(5));
            assertThat(cluster.machine(follower).failure()).isNull();
        }
        assertThat(cluster.applied(follower)).hasSize(6);
    }

    private static void write(VirtualCluster cluster, String command) {
        Told<Applied<Long>> written = Told.of(cluster.node(cluster.leader()).propose(command));
        cluster.pass(SECOND.multipliedBy(2));
        assertThat(written.value().index()).isPositive();
    }
}
