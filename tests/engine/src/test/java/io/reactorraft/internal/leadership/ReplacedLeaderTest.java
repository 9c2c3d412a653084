package io.reactorraft.internal.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.Leadership;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member that slept while another one was replaced follows it once that one leads, since it has read further. */
class ReplacedLeaderTest {

    @Test
    void aMemberThatMissedTheReplacementFollowsTheNewDisk() {
        VirtualCluster cluster = new VirtualCluster(11, 5).started();
        cluster.pass(Duration.ofSeconds(2)); // the data ids are noted
        String sleeper = cluster.follower();
        cluster.kill(sleeper);
        String lost = List.of("n1", "n2", "n3", "n4", "n5").stream()
                .filter(id -> !id.equals(sleeper) && !id.equals(cluster.leader()))
                .findFirst()
                .orElseThrow();
        cluster.kill(lost);
        cluster.pass(Duration.ofSeconds(1));
        Told<?> replaced = Told.of(cluster.node(cluster.leader()).membership().replace(lost));
        cluster.pass(Duration.ofSeconds(5));
        assertThat(replaced.failed()).isFalse();
        cluster.joinAnew(lost, cluster.member(cluster.leader()).address());
        cluster.pass(Duration.ofSeconds(5));
        Told<Leadership> transferred = Told.of(cluster.node(cluster.leader()).transferLeadership(lost));
        cluster.pass(Duration.ofSeconds(2));
        assertThat(transferred.value().leaderId()).isEqualTo(lost);

        cluster.start(sleeper);
        cluster.pass(Duration.ofSeconds(15));
        Told<Applied<Long>> written = Told.of(cluster.node(sleeper).propose("awake"));
        cluster.pass(Duration.ofSeconds(2));
        assertThat(written.done()).isTrue();
        assertThat(written.failed()).isFalse();
        assertThat(cluster.applied(sleeper)).contains("awake");
        assertThat(cluster.leader()).as("nobody had to take over for it").isEqualTo(lost);
    }
}
