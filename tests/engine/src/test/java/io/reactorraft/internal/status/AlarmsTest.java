package io.reactorraft.internal.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.ClusterSteps;
import io.reactorraft.RaftConfig;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.spi.Metric;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Mono;

/**
 * Each way in which a member falls behind, or keeps its log without end, raises an alarm, which ends with its cause. Other tests have those of
 * the disk, of a halted or slow state machine and of subscribers.
 */
class AlarmsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private static final RaftConfig OFTEN = RaftConfig.defaults()
            .withSnapshotEntries(20)
            .withSnapshotPause(Duration.ofMillis(100))
            .withKeepEntries(2);

    /** Why a node takes no snapshots. */
    enum Trouble {
        NOT_CAPTURED,
        NOT_SAVED,
        NOT_MARKED
    }

    private static void trouble(VirtualCluster cluster, Trouble which, boolean begins) {
        switch (which) {
            case NOT_CAPTURED ->
                cluster.machine("n1").failToCapture(begins ? new IllegalStateException("no room for it") : null);
            case NOT_SAVED ->
                cluster.snapshots("n1")
                        .savesAfter(begins ? Mono.error(new IllegalStateException("no room for it")) : Mono.empty());
            case NOT_MARKED -> cluster.log("n1").refuseMarks(begins);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aNodeThatTakesNoSnapshotsSaysWhy(Trouble trouble) {
        VirtualCluster cluster = new VirtualCluster(91, 1).config(OFTEN).started();
        write(cluster, 10);
        trouble(cluster, trouble, true);
        for (int i = 0; i < 20; i++) {
            write(cluster, 2);
            cluster.pass(Duration.ofMillis(100));
        }
        assertThat(cluster.node("n1").status().alarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.kind()).isEqualTo(Alarm.Kind.SNAPSHOTS_FAIL);
            assertThat(alarm.message()).contains("its log grows", "no room for");
        });
        trouble(cluster, trouble, false);
        cluster.pass(Duration.ofSeconds(10));
        write(cluster, 1);
        cluster.pass(SECOND);
        assertThat(cluster.node("n1").status().alarms()).isEmpty();
    }

    @Test
    void aSnapshotThatNeverEndsRaisesAnAlarm() {
        VirtualCluster cluster = new VirtualCluster(92, 1).config(OFTEN).started();
        write(cluster, 5);
        cluster.snapshots("n1").savesAfter(Mono.never());
        write(cluster, 30);
        cluster.pass(Duration.ofSeconds(20));
        assertThat(cluster.node("n1").status().alarms()).isEmpty();
        cluster.pass(Duration.ofSeconds(20));
        assertThat(cluster.node("n1").status().alarms())
                .singleElement()
                .satisfies(alarm -> assertThat(alarm.message()).contains("has stood still for more than PT30S"));
    }

    @Test
    void aSnapshotThatAFollowerCannotSaveRaisesAnAlarmOnBothSidesAndIsSentLessAndLessOften() {
        VirtualCluster cluster = new VirtualCluster(93, 3).config(OFTEN).started();
        String away = cluster.follower();
        cluster.network.isolate(away);
        write(cluster, 100);
        String leader = cluster.leader();
        cluster.snapshots(away).savesAfter(Mono.error(new IllegalStateException("too small a disk")));
        cluster.network.heal();
        cluster.pass(Duration.ofSeconds(20));
        assertThat(cluster.measured(leader, Metric.SNAPSHOT_SEND_FAILURES, away))
                .isBetween(4L, 8L);
        assertThat(cluster.node(leader).status().alarms())
                .singleElement()
                .satisfies(alarm -> assertThat(alarm.message()).contains("cannot bring " + away + " up to date"));
        assertThat(cluster.node(away).status().alarms())
                .singleElement()
                .satisfies(alarm -> assertThat(alarm.message()).contains("falls behind", "too small a disk"));
        cluster.snapshots(away).savesAfter(Mono.empty());
        cluster.pass(Duration.ofSeconds(70));
        assertThat(cluster.applied(away)).hasSize(100);
        assertThat(List.of(cluster.node(leader), cluster.node(away)))
                .allSatisfy(node -> assertThat(node.status().alarms()).isEmpty());
    }

    @Test
    void aSnapshotThatIsNeverRestoredIsToldWhileTheNodeRunsAndWhileItStarts() {
        VirtualCluster cluster = new VirtualCluster(98, 3).config(OFTEN).started();
        String away = cluster.follower();
        cluster.network.isolate(away);
        write(cluster, 100);
        cluster.snapshots(away).stickWhileLoading();
        cluster.network.heal();
        cluster.pass(Duration.ofSeconds(40));
        assertThat(cluster.node(away).status().alarms()).extracting(Alarm::kind).containsExactly(Alarm.Kind.SLOW_APPLY);
        cluster.kill(away);
        cluster.start(away);
        cluster.pass(Duration.ofSeconds(40));
        assertThat(cluster.node(away).status().alarms()).extracting(Alarm::kind).containsExactly(Alarm.Kind.SLOW_APPLY);
    }

    /** Its disk has room for the snapshot and none for the mark, for instance. */
    @Test
    void aFollowerThatSavesASnapshotAndCannotLoadItGetsItAgainUntilItCan() {
        VirtualCluster cluster = new VirtualCluster(97, 3).config(OFTEN).started();
        String away = cluster.follower();
        cluster.network.isolate(away);
        write(cluster, 100);
        cluster.log(away).refuseMarks(true);
        cluster.network.heal();
        cluster.pass(Duration.ofSeconds(50));
        assertThat(cluster.node(cluster.leader()).status().alarms())
                .singleElement()
                .satisfies(alarm -> assertThat(alarm.message()).contains("cannot bring " + away + " up to date"));
        cluster.log(away).refuseMarks(false);
        cluster.pass(Duration.ofSeconds(130));
        assertThat(cluster.applied(away)).hasSize(100);
        assertThat(cluster.node(cluster.leader()).status().alarms()).isEmpty();
    }

    @Test
    void aFollowerThatAnswersAndTakesNothingIsNamedByItsLeader() {
        VirtualCluster cluster = new VirtualCluster(94, 3).started();
        cluster.pass(SECOND);
        String stuck = cluster.follower();
        cluster.log(stuck).stall();
        write(cluster, 3);
        String leader = cluster.leader();
        cluster.pass(Duration.ofSeconds(40));
        assertThat(cluster.node(leader).status().alarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.kind()).isEqualTo(Alarm.Kind.MEMBER_BEHIND);
            assertThat(alarm.message()).contains(stuck, "has taken nothing for more than PT30S");
        });
        cluster.log(stuck).recover();
        cluster.pass(Duration.ofSeconds(5));
        assertThat(cluster.node(leader).status().alarms()).isEmpty();
    }

    /** Else two members of three could hang for good, and nothing more would be committed. */
    @Test
    void aStalledFollowerThatTheMajorityNeedsRaisesAnAlarmOnItsLeader() {
        VirtualCluster cluster = new VirtualCluster(95, 2).started();
        cluster.pass(SECOND);
        String leader = cluster.leader();
        cluster.log(cluster.follower()).stall();
        Told.of(cluster.node(leader).propose("waits"));
        cluster.pass(Duration.ofSeconds(40));
        assertThat(cluster.node(leader).status().alarms())
                .extracting(Alarm::kind)
                .containsExactly(Alarm.Kind.MEMBER_BEHIND);
    }

    @Test
    void aLogThatLacksSomethingElseThanRoomNamesIt() {
        VirtualCluster cluster = new VirtualCluster(96, 1).started();
        cluster.log("n1").lacks("its folder was deleted");
        cluster.pass(SECOND);
        assertThat(cluster.node("n1").status().alarms())
                .singleElement()
                .satisfies(alarm -> assertThat(alarm.message())
                        .contains("its folder was deleted")
                        .doesNotContain("full disk"));
        assertThat(Told.of(cluster.node("n1").propose("x")).after(cluster).error())
                .hasMessageContaining("its folder was deleted");
    }

    private static void write(VirtualCluster cluster, int commands) {
        for (int i = 0; i < commands; i++) {
            ClusterSteps.write(cluster, cluster.leader(), i, i + 1);
        }
    }
}
