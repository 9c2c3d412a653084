package io.reactorraft.ondisk;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.ClusterSteps;
import io.reactorraft.MemoryLog;
import io.reactorraft.RaftStatus.CatchUp;
import io.reactorraft.proto.MessageType;
import io.reactorraft.spi.LogStore.Kept;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.Transport.BusyException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** A leader streams its store to a follower whose entries it no longer has. */
class CopiesTest {
    private static final long GIB = 1L << 30;

    private final List<String> written = new ArrayList<>();
    private final Sinks.Empty<Void> readToItsEnd = Sinks.empty();
    private NodesOnDisk nodes;
    private String leader;
    private String behind;
    private MemoryLog log;

    @BeforeEach
    void leaveAFollowerBehind(@TempDir Path root) {
        nodes = new NodesOnDisk(root, 3, NodesOnDisk.SHORT_LOG)
                .onDisks(100 * GIB, 1)
                .started();
        leader = nodes.cluster.leader();
        behind = nodes.cluster.follower();
        log = nodes.cluster.log(leader);
        nodes.cluster.network.letSnapshotsTake(Duration.ofHours(1));
        nodes.stop(behind);
        write(100);
        nodes.pass(2);
        nodes.onDisks(100 * GIB, 40 * GIB);
        nodes.store(leader).snapshotEnd = readToItsEnd.asMono().thenMany(Flux.empty());
    }

    @Test
    void oneStreamIsEnoughUnderLoadAndTheLeaderWritesNoCopy() {
        startFollower();
        write(100);
        log.asksToCompact(log.lastIndex());
        nodes.pass(700);

        assertThat(nodes.cluster.node(leader).status().alarms()).isEmpty();
        assertThat(nodes.hasThinMark(leader)).isTrue();
        assertThat(log.isKeptForMember()).isTrue();
        assertThat(nodes.catchUps(leader)).singleElement().satisfies(copy -> {
            assertThat(copy.memberId()).isEqualTo(behind);
            assertThat(copy.phase()).isEqualTo(CatchUp.Phase.SENDING);
            assertThat(copy.bytes()).isPositive();
            assertThat(copy.expectedBytes()).isEqualTo(40 * GIB);
        });

        assertCatchesUp();
        assertThat(nodes.calls(leader, "snapshot")).isOne();
        assertThat(nodes.ids).allMatch(nodes::hasThinMark);
        assertThat(log.firstIndex()).isGreaterThan(190);
    }

    @Test
    void theLeaderGivesUpAtTheFloorAndTriesAgainOnceThereIsRoom() {
        startFollower();
        write(100);
        log.keeps(new Kept(50 * GIB, GIB, false));

        nodes.freeBytes.put(leader, 11 * GIB);
        nodes.pass(2);
        assertThat(nodes.calls(leader, "cancel")).isZero();

        nodes.freeBytes.put(leader, 10 * GIB);
        nodes.pass(2);
        assertThat(nodes.calls(leader, "cancel")).isOne();
        assertThat(log.firstIndex()).isGreaterThan(150);
        assertThat(alarms(leader, Alarm.Kind.MEMBER_BEHIND))
                .singleElement()
                .asString()
                .contains("has 10240 MiB free");

        nodes.pass(120);
        assertThat(nodes.calls(leader, "snapshot")).isOne();
        assertThat(nodes.cluster.measured(leader, Metric.SNAPSHOT_SEND_FAILURES, behind))
                .as("the attempts back off")
                .isLessThan(10);

        nodes.freeBytes.put(leader, 60 * GIB);
        assertCatchesUp();
        assertThat(nodes.calls(leader, "snapshot")).isEqualTo(2);
    }

    @Test
    void aStoreThatGrowsWhileItIsReadIsSentAsAFileNext() {
        Sinks.Empty<Void> saved = Sinks.empty();
        nodes.cluster.snapshots(behind).savesAfter(saved.asMono());
        startFollower();

        growAndShrinkAgain();
        readToItsEnd.tryEmitEmpty();
        nodes.pass(10);
        assertThat(nodes.hasThinMark(leader)).isFalse();
        write(100);

        saved.tryEmitEmpty();
        assertCatchesUp();
        assertThat(nodes.calls(leader, "snapshot")).isEqualTo(2);
        assertThat(nodes.ids).allMatch(nodes::hasThinMark);
    }

    @Test
    void thatFileIsGivenUpAtTheFloorToo() {
        startFollower();
        growAndShrinkAgain();
        nodes.pass(10);
        assertThat(nodes.calls(leader, "snapshot")).isEqualTo(2);

        nodes.freeBytes.put(leader, 10 * GIB);
        nodes.pass(2);

        assertThat(nodes.calls(leader, "cancel")).isEqualTo(2);
        assertThat(nodes.hasThinMark(leader)).isTrue();
    }

    private void growAndShrinkAgain() {
        nodes.freeBytes.put(leader, 10 * GIB);
        nodes.pass(1);
        nodes.freeBytes.put(leader, 60 * GIB);
    }

    @Test
    void aDiskBelowItsFloorStillPassesItsStateOn() {
        nodes.freeBytes.put(leader, 5 * GIB);

        startFollower();

        assertCatchesUp();
    }

    @Test
    void aBusyFollowerIsNoFailureAndHoldsNothing() {
        readToItsEnd.tryEmitEmpty();
        nodes.cluster.snapshots(behind).savesAfter(Mono.error(new BusyException("others first")));
        startFollower();
        write(100);
        nodes.pass(700);

        assertThat(log.firstIndex()).isGreaterThan(150);
        assertThat(nodes.catchUps(leader)).extracting(CatchUp::phase).containsExactly(CatchUp.Phase.WAITING);
        assertThat(nodes.cluster.node(leader).status().alarms()).isEmpty();
        assertThat(nodes.cluster.measured(leader, Metric.SNAPSHOT_SEND_FAILURES, behind))
                .isZero();

        nodes.cluster.snapshots(behind).savesAfter(Mono.empty());
        assertCatchesUp();
    }

    @Test
    void theLogShrinksWhileTheStoreCannotBeRead() {
        nodes.store(leader).snapshotEnd = Flux.error(new IOException("a bad block"));
        startFollower();
        write(100);
        nodes.pass(10);

        assertThat(log.firstIndex()).isGreaterThan(150);
        assertThat(alarms(leader, Alarm.Kind.MEMBER_BEHIND))
                .singleElement()
                .asString()
                .contains("a bad block");

        nodes.store(leader).snapshotEnd = Flux.empty();
        assertCatchesUp();
    }

    @Test
    void aLostMessageCostsNoSecondStream() {
        AtomicInteger installs = new AtomicInteger();
        nodes.cluster.network.lose(
                message -> message.getType() == MessageType.MSG_SNAPSHOT && installs.incrementAndGet() <= 2);
        startFollower();

        assertCatchesUp();
        assertThat(installs).hasValueGreaterThan(2);
        assertThat(nodes.calls(leader, "snapshot")).isOne();
    }

    @Test
    void aFollowerThatFallsSilentLosesItsCopyAndItsHold() {
        startFollower();
        write(100);

        nodes.kill(behind);
        nodes.pass(25);
        assertThat(nodes.calls(leader, "cancel")).isZero();
        nodes.pass(10);

        assertThat(nodes.calls(leader, "cancel")).isOne();
        assertThat(log.firstIndex()).isGreaterThan(150);
    }

    @Test
    void aFollowerThatTakesNothingAfterItsSnapshotHoldsNoMoreThanAnAbsentOne() {
        nodes.cluster.network.lose(message -> message.getTo().equals(behind) && message.getEntriesCount() > 0);
        startFollower();
        write(100);
        log.keeps(new Kept(41 * GIB, GIB, false));
        readToItsEnd.tryEmitEmpty();

        nodes.pass(25);
        assertThat(log.firstIndex()).isLessThan(150);
        nodes.pass(7);

        assertThat(log.firstIndex()).isGreaterThan(150);
    }

    @Test
    void aGroupWithoutAMajorityIsRescuedFromANearlyFullDisk() {
        nodes.freeBytes.put(leader, 200L << 20);
        startFollower();
        assertThat(nodes.calls(leader, "snapshot")).isZero();

        nodes.kill(ClusterSteps.third(nodes.cluster, leader, behind));

        assertCatchesUp();
    }

    @Test
    void aHandoverForPriorityWaitsForTheCopy() {
        String preferred = ClusterSteps.third(nodes.cluster, leader, behind);
        nodes.cluster.network.says(
                preferred, NodesOnDisk.STANDING.toBuilder().setLeaderPriority(1).build());
        startFollower();

        nodes.pass(60);
        assertThat(nodes.cluster.leader()).isEqualTo(leader);

        assertCatchesUp();
        assertThat(nodes.cluster.leader()).isEqualTo(preferred);
    }

    @Test
    void aLeaderThatLosesItsOfficeReleasesItsCapture() {
        startFollower();

        nodes.cluster.network.isolate(leader);
        nodes.pass(5);

        assertThat(nodes.calls(leader, "cancel")).isOne();
        assertThat(log.isKeptForMember()).isFalse();
        assertThat(nodes.catchUps(leader)).isEmpty();
    }

    @Test
    void aStopCancelsTheStreamBeforeItClosesTheStore() {
        startFollower();

        nodes.stop(leader);

        assertThat(nodes.store(leader).calls).containsSubsequence("snapshot", "cancel", "close");
    }

    @Test
    void anAlarmWarnsWhileAStoreCouldNotBeReceivedAgain() {
        nodes.freeBytes.put(leader, 50 * GIB);
        nodes.pass(31);
        assertThat(alarms(leader, Alarm.Kind.NO_ROOM_FOR_COPY))
                .singleElement()
                .asString()
                .contains("takes about 40960 MiB", "has 51200 MiB free");

        nodes.freeBytes.put(leader, 51 * GIB);
        nodes.pass(31);
        assertThat(alarms(leader, Alarm.Kind.NO_ROOM_FOR_COPY))
                .as("it does not flicker")
                .hasSize(1);

        nodes.freeBytes.put(leader, 52 * GIB);
        nodes.pass(31);
        assertThat(alarms(leader, Alarm.Kind.NO_ROOM_FOR_COPY)).isEmpty();
    }

    private void startFollower() {
        nodes.start(behind);
        nodes.pass(3);
    }

    private void write(int commands) {
        written.addAll(nodes.write(written.size(), written.size() + commands));
    }

    private void assertCatchesUp() {
        readToItsEnd.tryEmitEmpty();
        nodes.pass(80);
        assertThat(nodes.store(behind).commands).isEqualTo(written);
        assertThat(nodes.calls(behind, "restore")).isOne();
        assertThat(alarms(leader, Alarm.Kind.MEMBER_BEHIND)).isEmpty();
        assertThat(nodes.ids).allMatch(id -> nodes.catchUps(id).isEmpty());
    }

    private List<Alarm> alarms(String id, Alarm.Kind kind) {
        return nodes.cluster.node(id).status().alarms().stream()
                .filter(alarm -> alarm.kind() == kind)
                .toList();
    }
}
