package io.reactorraft.internal.catchup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.MemoryLog;
import io.reactorraft.MemoryNetwork;
import io.reactorraft.MemorySnapshots;
import io.reactorraft.RaftException;
import io.reactorraft.RaftStatus.CatchUp;
import io.reactorraft.TestContext;
import io.reactorraft.internal.context.HostShare;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.context.Searches;
import io.reactorraft.internal.context.SharedBudget;
import io.reactorraft.internal.room.FreeSpaceLimits;
import io.reactorraft.internal.sleep.HostHeartbeat;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.Transport.BusyException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;

/** The groups of one host receive snapshots for their stores. */
class SnapshotReceiverTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final long GIB = 1L << 30;

    private final MemoryLog log = new MemoryLog(Schedulers.immediate(), "n1");
    private final MemorySnapshots store = new MemorySnapshots(log);
    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final FreeSpaceLimits host = new FreeSpaceLimits();
    private final SnapshotReceiver received = group();
    private final SnapshotReceiver second = group();
    private final SnapshotReceiver third = group();
    private long free = 100 * GIB;

    private SnapshotReceiver group() {
        NodeContext alone = TestContext.of(time);
        SharedBudget budget = new SharedBudget(GIB);
        NodeContext node = NodeContext.of(
                alone.settings(),
                TestContext.services(new MemoryNetwork(time).transport("n1"), log, store),
                alone.threads(),
                alone.lease(),
                new HostShare(
                        budget.account(),
                        budget.account(),
                        budget.account(),
                        budget.account(),
                        () -> GIB,
                        new Searches(),
                        host,
                        new HostHeartbeat(List.of(), Schedulers.immediate(), () -> 0, 0)));
        return new SnapshotReceiver(node, new GroupDiskSpace(node, true));
    }

    @BeforeEach
    void open() {
        Path anywhere = Path.of("nowhere");
        log.open(anywhere, "test", "n1")
                .flatMap(owner -> store.open(anywhere, owner, log))
                .block(SOON);
        store.liesOnDisk(100 * GIB, () -> free);
    }

    @Test
    void aSnapshotIsInstalledAsItLiesHereAndOnlyWhereItDoes() {
        assertThat(received.localized(install(9))).isNull();
        received.receive(install(9).getSnapshot(), Flux.empty()).block(SOON);
        Message local = Objects.requireNonNull(received.localized(install(9)));
        assertThat(local.getSnapshot().getSnapshotId()).isEqualTo("default-9-0-0");
        assertThat(local.getFrom()).isEqualTo("n2");
    }

    @Test
    void onlyTheLastFewReceivedAreRemembered() {
        for (int index = 1; index <= SnapshotReceiver.MAX_RECEIVED + 1; index++) {
            received.receive(install(index).getSnapshot(), Flux.empty()).block(SOON);
        }
        assertThat(received.localized(install(1))).isNull();
        assertThat(received.localized(install(2))).isNotNull();
    }

    @Test
    void whatIsForgottenIsDiscardedUnlessItMayBeAboutToBeMarked() {
        for (int index = 1; index <= SnapshotReceiver.MAX_RECEIVED; index++) {
            received.receive(install(index).getSnapshot(), Flux.empty()).block(SOON);
        }
        assertThat(received.localized(install(1))).isNotNull();
        assertThat(store.kept()).isEqualTo(SnapshotReceiver.MAX_RECEIVED);
        received.receive(install(8).getSnapshot(), Flux.empty()).block(SOON);
        assertThat(store.kept()).as("the core knows of it").isEqualTo(SnapshotReceiver.MAX_RECEIVED + 1);
        received.receive(install(9).getSnapshot(), Flux.empty()).block(SOON);
        assertThat(store.kept()).isEqualTo(SnapshotReceiver.MAX_RECEIVED + 1);
    }

    @Test
    void whatLiesHereAlreadyIsNotStoredAgain() {
        received.receive(install(9).getSnapshot(), Flux.empty()).block(SOON);
        received.receive(install(9).getSnapshot(), Flux.never()).block(SOON);
        assertThat(store.saved()).isEqualTo(1);
    }

    @Test
    void nothingIsTakenInOnceTheNodeHasEnded() {
        StepVerifier.create(received.receive(install(9).getSnapshot(), Flux.never()))
                .then(() -> received.end(new RaftException.Stopped("it was stopped", null)))
                .expectError(RaftException.Stopped.class)
                .verify(SOON);
        StepVerifier.create(received.receive(install(9).getSnapshot(), Flux.never()))
                .expectError(RaftException.Stopped.class)
                .verify(SOON);
    }

    @Test
    void theSendersHintsAreNotStored() {
        received.receive(ofStore(9, GIB).toBuilder().setIsUrgent(true).build(), Flux.empty())
                .block(SOON);

        SnapshotMetadata local =
                Objects.requireNonNull(received.localized(install(9))).getSnapshot();
        assertThat(local.getStoreBytes()).isZero();
        assertThat(local.getIsUrgent()).isFalse();
    }

    @Test
    void aThirdGroupIsRefusedUntilARestoreHasEnded() {
        received.receive(ofStore(9, GIB), Flux.empty()).block(SOON);
        assertThat(begin(second, GIB)).isNotDone();
        received.tick(9, 0, 0);

        assertThat(received.status()).extracting(CatchUp::phase).containsExactly(CatchUp.Phase.RESTORING);
        assertBusy(third, GIB);

        received.tick(9, 9, 0);

        assertThat(received.status()).isEmpty();
        assertThat(begin(third, GIB)).isNotDone();
    }

    @Test
    void waitingRaisesNoAlarm() {
        assertThat(begin(received, GIB)).isNotDone();
        assertThat(begin(second, GIB)).isNotDone();

        for (int attempt = 0; attempt < LaggingFollowers.FAILURES; attempt++) {
            assertBusy(third, GIB);
        }

        assertThat(third.alarms(0)).isEmpty();
    }

    @Test
    void aSnapshotThatNobodyInstallsLosesItsFileAndItsPlace() {
        received.receive(ofStore(9, GIB), Flux.empty()).block(SOON);
        assertThat(begin(second, GIB)).isNotDone();

        time.advanceTimeBy(IncomingSnapshot.PATIENCE.plusSeconds(1));
        received.tick(0, 0, 0);

        assertThat(store.kept()).isZero();
        assertThat(received.localized(install(9))).isNull();
        assertThat(begin(third, GIB)).isNotDone();
    }

    @Test
    void aRestoreKeepsItsPlaceForAsLongAsItGetsFurther() {
        received.receive(ofStore(9, GIB), Flux.just(ByteBuffer.allocate(100))).block(SOON);
        received.offered(Objects.requireNonNull(received.localized(install(9))).getSnapshot(), 9);
        assertThat(begin(second, GIB)).isNotDone();

        for (int bytes = 0; bytes < 3; bytes++) {
            received.tick(9, 0, bytes);
            time.advanceTimeBy(IncomingSnapshot.PATIENCE.plusSeconds(1));
            assertBusy(third, GIB);
        }
        received.tick(9, 0, 2);

        assertThat(begin(third, GIB)).isNotDone();
        assertThat(store.kept()).isEqualTo(1);
    }

    @Test
    void aFileOfKnownSizeNeedsRoomBesideItsStore() {
        SnapshotMetadata file =
                ofStore(9, 50 * GIB).toBuilder().setSizeBytes(50 * GIB).build();

        for (int attempt = 0; attempt < LaggingFollowers.FAILURES; attempt++) {
            assertRefused(file, "need 102400 MiB more");
        }

        assertThat(store.tried()).isZero();
        assertThat(received.alarms(0)).singleElement().asString().contains("no room for a copy");
    }

    @Test
    void aStreamIsTriedOnceAndAbortedWhileItsStoreStillFits() {
        long mib = 1 << 20;
        free = 128 * mib + 20 * mib;
        Flux<ByteBuffer> content = Flux.just(ByteBuffer.allocate(8 << 20)).concatWith(Flux.never());
        CompletableFuture<Void> arriving =
                received.receive(ofStore(9, 12 * mib), content).toFuture();
        assertThat(arriving).as("its file may be smaller than its store").isNotDone();

        shrinkTo(free - 8 * mib - 1);

        assertThat(arriving).isCompletedExceptionally();
        assertThat(host.hasBookings()).isFalse();
        free = 128 * mib + 20 * mib;
        assertRefused(ofStore(9, 12 * mib), "need 20 MiB more");
    }

    @Test
    void aPassingShortageRefusesNoLaterAttempt() {
        CompletableFuture<Void> arriving = begin(received, 60 * GIB);
        shrinkTo(GIB);
        assertThat(arriving).isCompletedExceptionally();

        free = 100 * GIB;

        assertThat(begin(received, 60 * GIB)).isNotDone();
    }

    @Test
    void halfOfTheFloorStaysFreeBesideAnotherStore() {
        host.storeHas("another group", 50 * GIB);
        free = 50 * GIB;
        CompletableFuture<Void> arriving = begin(received, 10 * GIB);

        shrinkTo(16 * GIB);
        assertThat(arriving).isNotDone();

        shrinkTo(15 * GIB);
        assertThat(arriving).isCompletedExceptionally();
    }

    @Test
    void theLaterOfTwoSnapshotsGivesWayAtTheFloor() {
        CompletableFuture<Void> first = begin(received, 10 * GIB);
        CompletableFuture<Void> later = begin(second, 10 * GIB);

        shrinkTo(41 * GIB);

        assertThat(first).isNotDone();
        assertThat(later).failsWithin(SOON).withThrowableThat().withCauseInstanceOf(BusyException.class);
    }

    @Test
    void aRestoreKeepsItsBookingWhateverComes() {
        received.receive(ofStore(8, 30 * GIB), Flux.empty()).block(SOON);
        received.tick(8, 0, 0);

        assertBusy(received, GIB);
        time.advanceTimeBy(IncomingSnapshot.PATIENCE.multipliedBy(2));
        received.tick(8, 0, 0);

        assertBusy(second, 35 * GIB);
    }

    @Test
    void theFileOfAFormerLeaderIsDeletedAlthoughItsMessageCame() {
        received.receive(ofStore(9, GIB), Flux.empty()).block(SOON);
        SnapshotMetadata local =
                Objects.requireNonNull(received.localized(install(9))).getSnapshot();
        time.advanceTimeBy(IncomingSnapshot.PATIENCE);
        received.tick(0, 0, 0);
        assertThat(store.kept()).as("the core has yet to see the message").isOne();

        received.offered(local, 0);
        received.tick(0, 0, 0);

        assertThat(store.kept()).isZero();
    }

    @Test
    void entriesLeaveARestoreTheRoomThatItHasBooked() {
        Message append = Message.newBuilder()
                .setType(MessageType.MSG_APPEND)
                .addEntries(Entry.newBuilder().setData(ByteString.copyFrom(new byte[600])))
                .build();
        free = GIB + (128 << 20) + 1_000;
        received.receive(ofStore(9, GIB), Flux.empty()).block(SOON);

        assertThat(received.hasRoomFor(append)).isTrue();
        assertThat(received.hasRoomFor(append)).isFalse();
        assertThat(received.hasRoomFor(Message.getDefaultInstance())).isTrue();

        shrinkTo(free + 1);
        assertThat(received.hasRoomFor(append)).as("after the next measurement").isTrue();
    }

    private void shrinkTo(long freeBytes) {
        free = freeBytes;
        host.dataDisk().renew(0, () -> store.space(Path.of("nowhere"))).block(SOON);
        received.tick(0, 0, 0);
        second.tick(0, 0, 0);
    }

    private void assertRefused(SnapshotMetadata sent, String why) {
        StepVerifier.create(received.receive(sent, Flux.never()))
                .expectErrorSatisfies(refused -> assertThat(refused).hasMessageContaining(why))
                .verify(SOON);
    }

    @Test
    void theOldStoreMakesRoomForTheNewOne() {
        store.measuresStoreAs(45 * GIB);
        free = 55 * GIB;

        assertThat(begin(received, 45 * GIB)).isNotDone();
    }

    @Test
    void aCopyThatDoesNotFitBesideAnotherWaitsForIt() {
        CompletableFuture<Void> first = begin(received, 30 * GIB);

        assertBusy(second, 30 * GIB);
        first.cancel(false);

        assertThat(begin(second, 30 * GIB)).isNotDone();
    }

    private static CompletableFuture<Void> begin(SnapshotReceiver group, long storeBytes) {
        return group.receive(ofStore(9, storeBytes), Flux.never()).toFuture();
    }

    private static void assertBusy(SnapshotReceiver group, long storeBytes) {
        StepVerifier.create(group.receive(ofStore(9, storeBytes), Flux.error(new AssertionError("it was read"))))
                .expectError(BusyException.class)
                .verify(SOON);
    }

    private static SnapshotMetadata ofStore(long index, long storeBytes) {
        return install(index).getSnapshot().toBuilder()
                .setStoreBytes(storeBytes)
                .build();
    }

    private static Message install(long index) {
        return Message.newBuilder()
                .setType(MessageType.MSG_SNAPSHOT)
                .setFrom("n2")
                .setTo("n1")
                .setSnapshot(SnapshotMetadata.newBuilder()
                        .setGroupId("default")
                        .setIndex(index)
                        .setTerm(2))
                .build();
    }

    @Test
    void aTransferThatLosesItsPlaceIsAborted() {
        CompletableFuture<Void> earlier = begin(received, GIB);
        time.advanceTimeBy(SOON);

        CompletableFuture<Void> later =
                received.receive(ofStore(10, GIB), Flux.never()).toFuture();

        assertThat(earlier).failsWithin(SOON).withThrowableThat().withCauseInstanceOf(BusyException.class);
        assertThat(later).isNotDone();
        assertThat(host.hasBookings()).isTrue();
    }

    @Test
    void theSnapshotOfAFormerLeaderDisplacesOnlyATransferThatStandsStill() {
        Sinks.Many<ByteBuffer> content = Sinks.many().unicast().onBackpressureBuffer();
        CompletableFuture<Void> current =
                received.receive(ofStore(10, GIB), content.asFlux()).toFuture();
        time.advanceTimeBy(SOON);
        content.tryEmitNext(ByteBuffer.allocate(1));

        assertBusy(received, GIB);
        assertThat(received.receive(ofStore(11, GIB), Flux.never()).toFuture()).isCompletedExceptionally();
        assertThat(current).isNotDone();

        time.advanceTimeBy(SOON);
        assertThat(begin(received, GIB)).isNotDone();
        assertThat(current).isCompletedExceptionally();
    }

    @Test
    void theSharedLogLeavesRoomForARestoreAndForTheOtherStoresUntilItCanShrink() {
        host.storeHas("another group", 50 * GIB);
        received.receive(ofStore(9, 20 * GIB), Flux.just(ByteBuffer.allocate(100)))
                .block(SOON);
        assertThat(host.keptFromLog(0)).isZero();

        received.tick(9, 0, 50);
        assertThat(host.keptFromLog(0))
                .as("half of the store, and half of the floor")
                .isEqualTo(15 * GIB);

        received.tick(9, 9, 100);
        assertThat(host.keptFromLog(0)).isEqualTo(5 * GIB);
        assertThat(host.keptFromLog(IncomingSnapshot.PATIENCE.toNanos())).isZero();
    }
}
