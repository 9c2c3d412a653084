package io.reactorraft.internal.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.ILoggingEvent;
import io.reactorraft.Alarm;
import io.reactorraft.Applied;
import io.reactorraft.LogLines;
import io.reactorraft.Role;
import io.reactorraft.TestContext;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.directory.MemberDirectory;
import io.reactorraft.internal.log.LogQueue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

/** A disk or a state machine that hangs must not keep its node in office. */
class UnfitLeaderTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final NodeContext node = TestContext.of(VirtualTimeScheduler.create());
    private final StallDetector health = new StallDetector(node, () -> 0);
    private final LeadershipHandover handover =
            new LeadershipHandover(node, new MemberDirectory(node.settings().self()), health);

    @ParameterizedTest
    @ValueSource(longs = {71, 72, 73})
    void aLeaderWhoseDiskStallsHandsOverAndDoesNotComeBackUntilItAnswers(long seed) {
        VirtualCluster cluster = new VirtualCluster(seed, 3).started();
        cluster.pass(SECOND);
        String stalled = cluster.leader();
        cluster.log(stalled).stall();
        Told<Applied<Long>> proposed = Told.of(cluster.node(stalled).propose("held up by one disk"));
        cluster.pass(Duration.ofSeconds(4));
        assertThat(cluster.node(stalled).status().leadership().leading()).isFalse();
        assertThat(cluster.node(stalled).status().alarms())
                .extracting(Alarm::kind)
                .contains(Alarm.Kind.DISK_STALLED);
        assertThat(proposed.done()).as("the others had it durable").isTrue();
        String next = cluster.leader();
        assertThat(next).isNotEqualTo(stalled);
        Told<Applied<Long>> on = Told.of(cluster.node(next).propose("goes on"));
        cluster.pass(SECOND);
        assertThat(on.value()).isNotNull();

        cluster.network.isolate(next); // two are left, one of which can make no vote durable
        long term = cluster.node(stalled).status().leadership().term();
        cluster.pass(Duration.ofSeconds(10));
        assertThat(cluster.node(stalled).status().leadership().role()).isNotEqualTo(Role.CANDIDATE);
        assertThat(cluster.node(stalled).status().leadership().term()).isGreaterThanOrEqualTo(term);
        cluster.network.heal();
        cluster.log(stalled).recover();
        cluster.pass(Duration.ofSeconds(5));
        assertThat(cluster.node(stalled).status().alarms()).isEmpty();
        assertThat(cluster.applied(stalled)).contains("goes on");
    }

    @ParameterizedTest
    @ValueSource(longs = {75, 76, 77})
    void aLeaderThatCannotReadWhatItsSuccessorNeedsFallsSilent(long seed) {
        VirtualCluster cluster = new VirtualCluster(seed, 3).started();
        cluster.pass(SECOND);
        String stalled = cluster.leader();
        cluster.network.isolate(stalled);
        Told.of(cluster.node(stalled).propose("durable there alone"));
        cluster.pass(Duration.ofMillis(50));
        cluster.log(stalled).forgetEntries(true);
        cluster.log(stalled).readsAfter(Mono.never());
        cluster.log(stalled).stall();
        cluster.network.heal();
        Told.of(cluster.node(stalled).propose("on a disk that hangs"));
        cluster.pass(Duration.ofSeconds(15));
        assertThat(cluster.node(stalled).status().leadership().leading()).isFalse();
        String next = cluster.leader();
        assertThat(next).isNotEqualTo(stalled);
        assertThat(Told.of(cluster.node(next).propose("goes on")).after(cluster).value())
                .isNotNull();
    }

    @Test
    void aNodeAloneWithAStalledDiskStaysLeaderAndSaysSo() {
        VirtualCluster cluster = new VirtualCluster(74, 1).started();
        cluster.log("n1").syncTime(Duration.ofSeconds(5));
        Told<Applied<Long>> slow = Told.of(cluster.node("n1").propose("slow"));
        cluster.pass(Duration.ofSeconds(3));
        assertThat(cluster.node("n1").status().alarms()).isNotEmpty();
        cluster.pass(Duration.ofSeconds(8));
        assertThat(slow.value()).isNotNull();
        assertThat(cluster.node("n1").status().alarms()).isEmpty();
    }

    @Test
    void aStallIsSaidInOneLineHoweverManyAppendsWaitedForIt() {
        VirtualCluster cluster = new VirtualCluster(78, 1).started();
        for (int stalls = 1; stalls <= 2; stalls++) {
            List<ILoggingEvent> said = LogLines.of(LogQueue.class, () -> stallFor20Appends(cluster));
            assertThat(cluster.applied("n1")).hasSize(20 * stalls);
            assertThat(said)
                    .singleElement()
                    .satisfies(line -> assertThat(line.getFormattedMessage()).contains("append"));
        }
    }

    private static void stallFor20Appends(VirtualCluster cluster) {
        cluster.log("n1").stall();
        for (int i = 0; i < 20; i++) {
            Told.of(cluster.node("n1").propose("waits")).after(cluster);
        }
        cluster.log("n1").recover();
        cluster.pass(Duration.ofSeconds(5));
    }

    @Test
    void oneLatePollIsNoStall() {
        health.update(SECOND.toNanos() * 5, false, false, false, null);
        assertThat(health.mayCampaign())
                .as("the answer may wait behind the tick")
                .isTrue();
        health.update(0, false, false, false, null);
        health.update(SECOND.toNanos() * 5, false, false, false, null);
        health.update(SECOND.toNanos() * 5, false, false, false, null);
        assertThat(health.mayCampaign()).isFalse();
        health.update(SECOND.toNanos(), false, false, false, null);
        assertThat(health.mayCampaign()).isTrue();
    }

    @Test
    void aStateMachineThatIsSlowHandsOverAtMostOnceAMinute() {
        health.update(0, false, true, false, null);
        assertThat(handover.isDue(0, () -> true)).isTrue();
        assertThat(handover.isDue(TimeUnit.SECONDS.toNanos(59), () -> true)).isFalse();
        assertThat(handover.isDue(TimeUnit.SECONDS.toNanos(60), () -> true)).isTrue();
        assertThat(health.alarms()).extracting(Alarm::kind).containsExactly(Alarm.Kind.SLOW_APPLY);
        health.update(0, false, false, false, null);
        assertThat(handover.isDue(TimeUnit.SECONDS.toNanos(500), () -> true)).isFalse();
        assertThat(health.alarms()).isEmpty();
    }

    @Test
    void anUnfitLeaderThatHadToCampaignHandsOverAsSoonAsItHasASuccessor() {
        health.update(0, false, true, false, null);
        assertThat(handover.isDue(0, () -> true)).isTrue();
        handover.standsForElection();
        assertThat(handover.isDue(SECOND.toNanos(), () -> false)).isFalse();
        assertThat(handover.isDue(SECOND.toNanos(), () -> true)).isTrue();
        assertThat(handover.isDue(SECOND.toNanos() * 2, () -> true)).isFalse();
    }
}
