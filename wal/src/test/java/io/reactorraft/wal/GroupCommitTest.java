package io.reactorraft.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.core.LogView;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.internal.Rounds;
import io.reactorraft.wal.fixtures.GatedDisk;
import io.reactorraft.wal.fixtures.Warnings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** One sync a batch, promises kept after it and in order, and the first failure the last. */
class GroupCommitTest {

    @TempDir
    Path directory;

    private final GatedDisk disk = new GatedDisk();
    private ChronicleLogStore store;

    @BeforeEach
    void open() {
        store = Logs.open(directory, Logs.SMALL.withMaxQueuedWrites(100), disk);
    }

    @AfterEach
    void close() {
        store.close().onErrorComplete().block(Logs.SOON);
    }

    @Test
    void whatComesDuringASyncSharesTheNextOne() {
        int before = disk.syncs();
        disk.hold();
        Mono<Void> first = append(1);
        disk.awaitSync();
        List<Mono<Void>> others = new ArrayList<>();
        for (long index = 2; index <= 60; index++) {
            others.add(append(index));
        }

        disk.release();
        Mono.when(others).and(first).block(Logs.SOON);

        assertThat(disk.syncs() - before).isEqualTo(2);
        assertThat(Logs.read(store, 1, 61)).isEqualTo(Logs.entries(1, 60, 10));
    }

    @Test
    void theAppendsOfARoundShareOneSync() {
        Thread logThread = threadThatCompletes(1);
        while (logThread.getState() != Thread.State.WAITING) { // it has settled, and only a wake-up ends its sleep
            Thread.onSpinWait();
        }
        int before = disk.syncs();
        List<Mono<Void>> all = new ArrayList<>();

        new Rounds(() -> 0, failed -> {}).run(60, () -> all.add(append(all.size() + 2L)));
        Mono.when(all).block(Logs.SOON);

        assertThat(disk.syncs() - before).isOne();
    }

    private Thread threadThatCompletes(long index) {
        disk.hold();
        CompletableFuture<Thread> thread =
                append(index).then(Mono.fromCallable(Thread::currentThread)).toFuture();
        disk.awaitSync();
        disk.release();
        return thread.join();
    }

    @Test
    void whatASubscriberWakesIsWokenAtTheEndOfTheLogsRound() {
        List<String> happened = new CopyOnWriteArrayList<>();
        CompletableFuture<Boolean> woken = new CompletableFuture<>();
        disk.hold();
        append(1).subscribe(none -> {}, woken::completeExceptionally, () -> {
            Rounds.wake(() -> woken.complete(happened.add("woken")));
            happened.add("told");
        });
        disk.awaitSync();
        disk.release();

        assertThat(woken).succeedsWithin(Logs.SOON);
        assertThat(happened).containsExactly("told", "woken");
    }

    @Test
    void nothingIsShownOrPromisedBeforeItIsDurable() {
        disk.hold();
        Mono<Void> promise = append(1);
        disk.awaitSync();

        assertThat(store.view(Logs.GROUP).lastIndex()).isZero();

        StepVerifier.create(promise).then(disk::release).expectComplete().verify(Logs.SOON);
        assertThat(store.view(Logs.GROUP).lastIndex()).isEqualTo(1);
    }

    @Test
    void promisesAreKeptInTheOrderOfTheCalls() {
        List<Long> kept = new CopyOnWriteArrayList<>();
        List<Mono<Void>> all = new ArrayList<>();
        for (long index = 1; index <= 90; index++) {
            long mine = index;
            Mono<Void> promise = append(index);
            all.add(promise);
            promise.subscribe(none -> {}, error -> {}, () -> kept.add(mine));
        }
        Mono.when(all).block(Logs.SOON);

        assertThat(kept).isSorted();
    }

    @Test
    void aCommitIndexAloneNeedsNoSync() {
        store.append(Logs.GROUP, Logs.hardState(1, "n1", 0), Logs.entries(1, 5, 10))
                .block(Logs.SOON);
        int before = disk.syncs();

        for (long commit = 1; commit <= 5; commit++) {
            store.append(Logs.GROUP, Logs.hardState(1, "n1", commit), List.of()).block(Logs.SOON);
        }
        assertThat(disk.syncs()).isEqualTo(before);

        store.append(Logs.GROUP, Logs.hardState(1, "n2", 5), List.of()).block(Logs.SOON);
        assertThat(disk.syncs()).isEqualTo(before + 1);
    }

    /** Whoever was removed is gone once it knows: if the others could forget, they would wait for its vote for ever. */
    @Test
    void aCommitIndexThatPassesAChangeOfTheConfigurationIsSynced() {
        Entry change = Logs.entry(2, 10).toBuilder()
                .setType(EntryType.ENTRY_CONF_CHANGE_V2)
                .build();
        store.append(Logs.GROUP, Logs.hardState(1, "n1", 0), List.of(Logs.entry(1, 10), change, Logs.entry(3, 10)))
                .block(Logs.SOON);
        int before = disk.syncs();

        store.append(Logs.GROUP, Logs.hardState(1, "n1", 2), List.of()).block(Logs.SOON);
        assertThat(disk.syncs()).isEqualTo(before + 1);

        store.append(Logs.GROUP, Logs.hardState(1, "n1", 3), List.of()).block(Logs.SOON);
        assertThat(disk.syncs()).isEqualTo(before + 1);
    }

    @Test
    void entriesThatNeedNoSyncAreThereAfterTheProcessIsKilledAndVotesAreSyncedAllTheSame() throws IOException {
        Path other = directory.resolve("unsynced");
        ChronicleLogStore unsynced = Logs.open(other, Logs.SMALL.withSyncEntries(false), disk);
        unsynced.append(Logs.GROUP, Logs.hardState(1, "n1", 0), List.of()).block(Logs.SOON);
        int before = disk.syncs();
        for (long index = 1; index <= 50; index++) {
            Logs.append(unsynced, Logs.entries(index, index, 10));
        }
        assertThat(disk.syncs()).isEqualTo(before);
        unsynced.append(Logs.GROUP, Logs.hardState(2, "n2", 0), List.of()).block(Logs.SOON);
        assertThat(disk.syncs()).isEqualTo(before + 1);
        Logs.append(unsynced, Logs.entries(51, 60, 10));

        Path killed = Logs.copy(other, directory.resolve("killed"));
        Logs.close(unsynced);
        assertThat(Logs.lastIndex(Logs.recover(killed))).isEqualTo(60);
    }

    @Test
    void aChangeThatComesWithItsCommitIndexIsSyncedEvenIfEntriesAreNot() {
        ChronicleLogStore unsynced = Logs.open(directory.resolve("unsynced"), Logs.SMALL.withSyncEntries(false), disk);
        unsynced.append(Logs.GROUP, Logs.hardState(1, "n1", 0), List.of()).block(Logs.SOON);
        Entry change = Logs.entry(1, 10).toBuilder()
                .setType(EntryType.ENTRY_CONF_CHANGE_V2)
                .build();
        int before = disk.syncs();

        unsynced.append(Logs.GROUP, Logs.hardState(1, "n1", 1), List.of(change)).block(Logs.SOON);

        assertThat(disk.syncs()).isEqualTo(before + 1);
        Logs.close(unsynced);
    }

    @Test
    void aPromiseDoesNotWaitForACompactionThatComesAfterIt() throws IOException {
        Logs.append(store, Logs.entries(1, 600, 1_000));
        store.mark(Logs.GROUP, Logs.snapshot(Logs.GROUP, 600)).block(Logs.SOON);
        Path oldest = Logs.segments(directory).get(0);
        disk.hold();
        append(601);
        disk.awaitSync();
        Mono<Boolean> wasStillThere =
                append(602).then(Mono.fromCallable(() -> Files.exists(oldest))).cache();
        wasStillThere.subscribe();

        StepVerifier.create(store.compact(Logs.GROUP, 600))
                .then(disk::release)
                .expectComplete()
                .verify(Logs.SOON);

        assertThat(wasStillThere.block(Logs.SOON)).isTrue();
        assertThat(oldest).doesNotExist();
    }

    @Test
    void whatChangesNothingIsNotWritten() {
        store.append(Logs.GROUP, Logs.hardState(1, "n1", 0), Logs.entries(1, 1, 10))
                .block(Logs.SOON);
        int before = disk.syncs();

        store.append(Logs.GROUP, Logs.hardState(1, "n1", 0), List.of()).block(Logs.SOON);
        store.append(Logs.GROUP, Logs.UNCHANGED, List.of()).block(Logs.SOON);

        assertThat(disk.syncs()).isEqualTo(before);
    }

    @Test
    void aSyncThatFailsIsTheLast() {
        append(1).block(Logs.SOON);
        IOException broken = new IOException("the disk is gone");
        disk.hold();
        Mono<Void> failing = append(2);
        disk.awaitSync();
        Mono<Void> waiting = append(3);
        disk.fail(broken);
        disk.release();

        int before = disk.syncs();
        StepVerifier.create(failing)
                .expectErrorSatisfies(e -> assertThat(e).isSameAs(broken))
                .verify(Logs.SOON);
        StepVerifier.create(waiting)
                .expectErrorSatisfies(e -> assertThat(e).isSameAs(broken))
                .verify(Logs.SOON);
        disk.fail(null);
        StepVerifier.create(append(2))
                .expectErrorSatisfies(e -> assertThat(e).isSameAs(broken))
                .verify(Logs.SOON);
        StepVerifier.create(store.mark(Logs.GROUP, Logs.snapshot(Logs.GROUP, 1)))
                .expectErrorSatisfies(e -> assertThat(e).isSameAs(broken))
                .verify(Logs.SOON);
        StepVerifier.create(store.close()).expectComplete().verify(Logs.SOON);

        assertThat(disk.syncs()).isEqualTo(before);
    }

    @Test
    void closingWorksAtOnceAfterAFailureThatWasTold() {
        disk.fail(new IOException("the disk is gone"));

        StepVerifier.create(append(1).onErrorResume(broken -> store.close()))
                .expectComplete()
                .verify(Logs.SOON);
    }

    @Test
    void whatWasReadableBeforeAFailureStillIs() {
        append(1).block(Logs.SOON);
        disk.fail(new IOException("the disk is gone"));
        append(2).onErrorComplete().block(Logs.SOON);

        assertThat(Logs.read(store, 1, 2)).isEqualTo(Logs.entries(1, 1, 10));
        assertThat(store.view(Logs.GROUP).lastIndex()).isEqualTo(1);
    }

    @Test
    void aFailureWhileClosingIsTold() {
        store.append(Logs.GROUP, Logs.hardState(1, "n1", 0), Logs.entries(1, 2, 10))
                .block(Logs.SOON);
        store.append(Logs.GROUP, Logs.hardState(1, "n1", 2), List.of()).block(Logs.SOON);
        IOException broken = new IOException("the disk is gone");
        disk.fail(broken);

        StepVerifier.create(store.close())
                .expectErrorSatisfies(e -> assertThat(e).isSameAs(broken))
                .verify(Logs.SOON);
    }

    @Test
    void moreThanTheLimitOfWritesIsNotTaken() {
        disk.hold();
        List<Mono<Void>> taken = new ArrayList<>(List.of(append(1)));
        disk.awaitSync();
        for (long index = 2; index <= 100; index++) {
            taken.add(append(index));
        }

        assertThatThrownBy(() -> append(101).block(Logs.SOON))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("100 writes of this group wait already (maxQueuedWrites)");

        taken.add(append("users", 1)); // another group has its own limit
        disk.release();
        Mono.when(taken).block(Logs.SOON);
        append(101).block(Logs.SOON);
        assertThat(store.view(Logs.GROUP).lastIndex()).isEqualTo(101);
    }

    @Test
    void closingDrainsWhatWasTaken() {
        disk.hold();
        Mono<Void> first = append(1);
        disk.awaitSync();
        Mono<Void> second = append(2);
        Mono<Void> closed = store.close();
        closed.subscribe();
        disk.release();

        Mono.when(first, second, closed).block(Logs.SOON);
        store = Logs.open(directory);
        assertThat(store.view(Logs.GROUP).lastIndex()).isEqualTo(2);
    }

    @Test
    void aSubscriberThatInterruptsOrThrowsDoesNotStopTheLog() {
        disk.hold(); // so that both are told on the log's thread
        Mono<Void> first = append(1);
        disk.awaitSync();
        first.subscribe(none -> {}, error -> {}, () -> Thread.currentThread().interrupt());
        append(2).subscribe(none -> {}, error -> {}, () -> {
            throw new IllegalStateException("a careless subscriber");
        });
        disk.release();
        append(3).block(Logs.SOON);

        assertThat(store.view(Logs.GROUP).lastIndex()).isEqualTo(3);
    }

    @Test
    void everySyncIsMeasuredAndTheSizeToo() {
        close();
        store = new ChronicleLogStore(Logs.SMALL, disk);
        List<Metric> seen = new CopyOnWriteArrayList<>();
        store.measure((metric, group, peer, value) -> {
            assertThat(group).isEqualTo(metric == Metric.LOG_CACHE_BYTES ? Logs.GROUP : "");
            assertThat(value).isPositive();
            seen.add(metric);
        });
        int before = disk.syncs();
        store.open(directory, "c1", "n1").block(Logs.SOON);
        append(1).block(Logs.SOON);

        assertThat(seen).contains(Metric.LOG_BYTES, Metric.LOG_CACHE_BYTES);
        assertThat(seen)
                .filteredOn(metric -> metric == Metric.LOG_SYNC_DURATION)
                .hasSize(disk.syncs() - before);
    }

    @Test
    void theCacheIsBoundedAndMeasured() {
        close();
        store = new ChronicleLogStore(Logs.SMALL.withCacheBytes(5_000), disk);
        List<Long> cached = new CopyOnWriteArrayList<>();
        store.measure((metric, group, peer, value) -> {
            if (metric == Metric.LOG_CACHE_BYTES) {
                cached.add(value);
            }
        });
        store.open(directory, "c1", "n1").block(Logs.SOON);
        for (long index = 1; index <= 100; index++) {
            Logs.append(store, Logs.entries(index, index, 500));
        }

        assertThat(cached).hasSize(100).allSatisfy(bytes -> assertThat(bytes).isBetween(500L, 5_000L));
        assertThat(cached.get(99)).as("it is used").isGreaterThan(4_000);
        assertThat(store.view(Logs.GROUP).entries(1, 2, 0)).isNull();
        assertThat(store.view(Logs.GROUP).entries(99, 101, 0)).hasSize(2);
    }

    @Test
    void evictedEntriesLeaveTheMemoryDownToAnEighthOfTheCacheAndAreStillRead() {
        close();
        store = Logs.open(directory, Logs.SMALL.withCacheBytes(80_000), disk);
        Logs.append(store, Logs.entries(1, 60, 1_000));
        LogView view = store.view(Logs.GROUP);

        store.evict(Logs.GROUP, 20);
        assertThat(view.entries(20, 21, 0)).isNull();
        assertThat(view.entries(21, 61, 0)).hasSize(40);

        store.evict(Logs.GROUP, 60);
        assertThat(view.entries(50, 61, 0)).isNull();
        assertThat(view.entries(51, 61, 0)).hasSize(10);
        assertThat(Logs.read(store, 1, 61)).isEqualTo(Logs.entries(1, 60, 1_000));
    }

    @Test
    void aSlowSyncIsWarnedAbout() {
        close();

        List<String> said = Warnings.of(SyncTimer.class, () -> {
            store = Logs.open(directory, Logs.SMALL.withSlowSync(Duration.ZERO), disk);
            append(1).block(Logs.SOON);
            close();
        });

        assertThat(said)
                .isNotEmpty()
                .allSatisfy(line -> assertThat(line).contains("a sync of segment 19700101-0", "(slowSync)"));
    }

    private Mono<Void> append(long index) {
        return append(Logs.GROUP, index);
    }

    /** It is under way when this returns. */
    private Mono<Void> append(String group, long index) {
        Mono<Void> done = store.append(group, Logs.UNCHANGED, Logs.entries(index, index, 10));
        done.subscribe(nothing -> {}, failed -> {});
        return done;
    }
}
