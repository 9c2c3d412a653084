package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.internal.context.GroupClock;
import io.reactorraft.proto.Payload;
import io.reactorraft.proto.Standing;
import io.reactorraft.replicated.RuntimeState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clocks that are wrong for a while, and what the log makes of them. */
class TimeOfTheLogTest {

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration MINUTES = Duration.ofMinutes(10);
    private static final Duration DAY = Duration.ofDays(1);

    /** What the right clocks show when a cluster is made. */
    private static final Duration BEGIN = Duration.ofDays(20_000);

    /** Every node hears this of the member. */
    private static void says(VirtualCluster cluster, String id) {
        Standing standing = Standing.newBuilder().setRulesVersion(1).build();
        cluster.network.says(id, standing);
    }

    private static VirtualCluster started(long seed, int size) {
        VirtualCluster cluster = new VirtualCluster(seed, size);
        for (int i = 1; i <= size; i++) {
            says(cluster, "n" + i);
            cluster.clock("n" + i, BEGIN);
        }
        cluster.started();
        cluster.pass(SECOND);
        return cluster;
    }

    /** When an entry that is written now was written, by the log. */
    private static Duration write(VirtualCluster cluster) {
        String leader = cluster.leader();
        Told.of(cluster.node(leader).propose("x")).after(cluster).value();
        List<Instant> times = cluster.machine(leader).times;
        return Duration.between(Instant.EPOCH, times.get(times.size() - 1));
    }

    private static Duration now(VirtualCluster cluster) {
        return BEGIN.plusMillis(cluster.time.now(TimeUnit.MILLISECONDS));
    }

    @Test
    void oneWrongClockDoesNotMoveTheTimeOfTheLog() {
        for (Duration wrong : List.of(DAY, DAY.multipliedBy(400), DAY.negated())) {
            VirtualCluster cluster = started(171, 3);
            cluster.clock(cluster.leader(), BEGIN.plus(wrong));
            assertThat(write(cluster)).as("at once").isCloseTo(now(cluster), SECOND);
            cluster.pass(Duration.ofMinutes(1));
            assertThat(write(cluster)).isCloseTo(now(cluster), SECOND);
            assertThat(cluster.node(cluster.leader()).status().alarms()).isEmpty();
        }
    }

    @Test
    void theWrongClockOfANewLeaderDoesNotMoveTheTimeOfTheLog() {
        VirtualCluster cluster = started(172, 3);
        String wrong = cluster.follower();
        cluster.clock(wrong, BEGIN.plus(DAY));
        Told.of(cluster.node(wrong).transferLeadership(wrong)).after(cluster);
        cluster.pass(SECOND);
        assertThat(cluster.leader()).isEqualTo(wrong);
        assertThat(write(cluster)).isCloseTo(now(cluster), SECOND);
    }

    @Test
    void aTimeThatIsAheadIsAnAlarmAndIsSetBackOnceTheClocksAreRight() {
        VirtualCluster cluster = started(173, 1);
        RaftNode<String, Long> node = cluster.node("n1");
        cluster.clock("n1", BEGIN.plus(DAY));
        Told.of(node.session()).after(cluster).value();
        assertThat(write(cluster))
                .as("nobody knows better")
                .isCloseTo(now(cluster).plus(DAY), MINUTES);
        assertThat(node.status().alarms()).isEmpty();
        cluster.clock("n1", BEGIN);
        cluster.pass(SECOND.multipliedBy(3));
        assertThat(node.status().alarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.kind()).isEqualTo(Alarm.Kind.TIME_AHEAD);
            assertThat(alarm.message()).contains("PT23H59M", "Set the clocks right");
        });
        assertThat(write(cluster)).as("it stands still").isCloseTo(now(cluster).plus(DAY), MINUTES);
        cluster.pass(GroupClock.SET_BACK_AFTER.plusSeconds(3));
        assertThat(write(cluster)).isCloseTo(now(cluster), SECOND);
        assertThat(node.status().alarms()).isEmpty();
        assertThat(cluster.machine("n1").setBackTo).hasSize(1);
        assertThat(cluster.openSessions("n1")).isEqualTo(1);
        cluster.pass(RaftConfig.defaults().sessionTimeout().plusSeconds(1));
        write(cluster);
        cluster.pass(SECOND.multipliedBy(2));
        assertThat(cluster.openSessions("n1")).isZero();
    }

    @Test
    @Tag("slow")
    void theTimeIsSetBackAlikeOnAllMembersThoughOneWasAway() {
        VirtualCluster cluster = started(174, 3);

        List.of("n1", "n2", "n3").forEach(id -> cluster.clock(id, BEGIN.plus(DAY)));
        cluster.pass(GroupClock.NEXT_PROBES.plusSeconds(5));
        assertThat(write(cluster)).isCloseTo(now(cluster).plus(DAY), MINUTES);
        String away = cluster.follower();
        cluster.network.isolate(away);
        List.of("n1", "n2", "n3").forEach(id -> cluster.clock(id, BEGIN));
        cluster.pass(Duration.ofMinutes(5));
        assertThat(write(cluster)).isCloseTo(now(cluster), SECOND);
        cluster.network.heal();
        cluster.pass(SECOND.multipliedBy(5));
        for (String id : List.of("n1", "n2", "n3")) {
            assertThat(cluster.machine(id).times).as(id).isEqualTo(cluster.machine("n1").times);
            assertThat(cluster.machine(id).setBackTo).as(id).hasSize(1);
        }
    }

    @Test
    void aLogThatIsLittleAheadIsLeftAlone() {
        RuntimeState shared = new RuntimeState();
        shared.entered(Payload.newBuilder().setTimeMillis(100_000).build());
        shared.entered(Payload.newBuilder()
                .setKind(Payload.Kind.TIME)
                .setTimeMillis(40_000)
                .build());
        assertThat(shared.timeMillis()).isEqualTo(100_000);
        shared.entered(Payload.newBuilder()
                .setKind(Payload.Kind.TIME)
                .setTimeMillis(39_999)
                .build());
        assertThat(shared.timeMillis()).isEqualTo(39_999);
    }
}
