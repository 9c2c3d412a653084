package io.reactorraft.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.proto.SettingsChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Watches on a thread whose time the test makes pass. */
class WatchesTest {

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final StoreFixture state = new StoreFixture();
    private final ClientBytes room = new ClientBytes(16 << 20);
    private final Watches watches = new Watches(state.store, time, room);

    /** A client that asks when the test says so. */
    private final class Client extends BaseSubscriber<WatchEvent> {
        private final String prefix;
        private final List<Long> told = new ArrayList<>();
        private long position;
        private boolean ended;
        private boolean lagged;
        private @Nullable Throwable failure;

        Client(String prefix) {
            this.prefix = prefix;
        }

        Client watch(long from) {
            return watch(from, Watches.Delivery.COPIED);
        }

        Client watch(long from, Watches.Delivery delivery) {
            watches.watch(ByteString.copyFromUtf8(prefix), from, prefix, delivery)
                    .subscribe(this);
            return this;
        }

        @Override
        protected void hookOnSubscribe(Subscription subscription) {
            // asks for nothing by itself
        }

        Client ask(long n) {
            request(n);
            time.advanceTime();
            return this;
        }

        @Override
        protected void hookOnNext(WatchEvent event) {
            if (event instanceof WatchEvent.Batch batch) {
                batch.changes().forEach(changed -> told.add(changed.change().revision()));
                position = told.get(told.size() - 1);
            } else if (event instanceof WatchEvent.Bookmark bookmark) {
                assertThat(bookmark.revision()).isGreaterThanOrEqualTo(position);
                position = bookmark.revision();
            } else if (event instanceof WatchEvent.Lagged cut) {
                lagged = true;
                position = cut.resume() - 1;
            }
        }

        @Override
        protected void hookOnComplete() {
            ended = true;
        }

        @Override
        protected void hookOnError(Throwable error) {
            failure = error;
        }
    }

    @Test
    void aWatchBeginsWithABookmarkAndThenTellsWhatChangesUnderItsPrefix() {
        state.put("a/1", "x");
        Client client = new Client("a/").watch(0).ask(Long.MAX_VALUE);
        assertThat(client.position)
                .as("everything until here is known to whoever watches from now on")
                .isEqualTo(1);

        state.put("b/1", "x");
        state.put("a/2", "x");
        state.delete("a/2");
        time.advanceTime();
        assertThat(client.told).containsExactly(3L, 4L);
    }

    @Test
    void aWatchFromARevisionBeginsThere() {
        for (int n = 1; n <= 5; n++) {
            state.put("a", "" + n);
        }
        assertThat(new Client("a").watch(3).ask(Long.MAX_VALUE).told).containsExactly(3L, 4L, 5L);
        assertThat(new Client("").watch(6).ask(Long.MAX_VALUE).told).isEmpty();
    }

    @Test
    void nothingIsToldThatWasNotAskedFor() {
        Client client = new Client("").watch(0).ask(2);
        state.put("a", "1");
        state.put("a", "2");
        state.put("a", "3");
        time.advanceTime();
        assertThat(client.told).as("the bookmark was the other one").containsExactly(1L);
        assertThat(client.ask(1).told).containsExactly(1L, 2L, 3L);
    }

    @Test
    void aWatcherThatIsAheadOfThisReplicaWaitsForIt() {
        Client client = new Client("").watch(3).ask(Long.MAX_VALUE);
        state.put("a", "1");
        state.put("a", "2");
        time.advanceTime();
        assertThat(client.told).isEmpty();
        state.put("a", "3");
        time.advanceTime();
        assertThat(client.told).containsExactly(3L);
    }

    @Test
    void aQuietWatchIsToldHowFarItIsEveryTenSecondsIfTheStoreMoved() {
        Client client = new Client("quiet").watch(0).ask(Long.MAX_VALUE);
        state.put("a", "1");
        state.put("a", "2");
        time.advanceTimeBy(Watches.BOOKMARK);
        assertThat(client.position).isEqualTo(2);
        assertThat(client.told).isEmpty();
    }

    @Test
    @Tag("slow")
    void aQuietWatchCanResumeFromItsBookmarkWhileTheHistoryTurnsOverInFiveSeconds() {
        Client client = new Client("quiet").watch(0).ask(Long.MAX_VALUE);
        for (int second = 0; second < 12; second++) {
            for (int n = 0; n < 10_000; n++) {
                state.put("a", "x");
            }
            assertThat(watches.reaches(client.position + 1))
                    .as("in second %d", second)
                    .isTrue();
            time.advanceTimeBy(Watches.SWEEP);
        }
        assertThat(watches.reaches(1)).isFalse();
    }

    @Test
    void aBatchHasALimitInBytes() {
        for (int n = 0; n < 3; n++) {
            state.put("a", "x".repeat(Watcher.MAX_BATCH_BYTES / 3));
        }
        state.put("a", "x".repeat(2 * Watcher.MAX_BATCH_BYTES));
        Client client = new Client("").watch(1).ask(2);
        assertThat(client.told).hasSize(2);
        assertThat(client.ask(1).told).hasSize(3);
        assertThat(client.ask(1).told).hasSize(4);
    }

    @Test
    @Tag("slow")
    void aTransactionOfSeveralBatchesReachesAWatcherWithDemand() {
        Client client = new Client("a").watch(0).ask(Long.MAX_VALUE);
        state.fill("a".repeat(500), 1_000, UnaryOperator.identity());
        assertThat(client.told).isEqualTo(revisions(1, 1_000));
    }

    @Test
    void aCompactionHidesChangesFromNewWatchesOnly() {
        Client open = new Client("a").watch(0).ask(1);
        state.fill("a", 500, UnaryOperator.identity());
        state.apply(Commands.compact(500));
        time.advanceTimeBy(Watches.SWEEP.multipliedBy(3));

        Client late = new Client("a").watch(1).ask(Long.MAX_VALUE);
        assertThat(late.told).isEmpty();
        assertThat(late.lagged).isTrue();
        assertThat(open.ask(Long.MAX_VALUE).told).isEqualTo(revisions(1, 500));
        time.advanceTimeBy(Watches.SWEEP);
        assertThat(watches.backlogBytes()).isZero();
    }

    @Test
    @Tag("slow")
    void aMassExpiryThatIsLargerThanTheHistoryArrivesWhole() {
        for (int n = 0; n < 60; n++) {
            state.fill(n + "/", 1_000, put -> put.setTtlMillis(1_000));
        }
        assertThat(watches.backlogBytes()).as("without watchers").isZero();
        Client client = new Client("").watch(0).ask(1);
        state.now += 2_000;
        for (int n = 0; n < 60; n++) {
            state.apply(Commands.expire());
        }
        assertThat(watches.reaches(60_001)).isFalse();
        for (int second = 0; second < 150; second++) {
            time.advanceTimeBy(Watches.SWEEP);
            client.ask(1);
        }
        assertThat(client.told).isEqualTo(revisions(60_001, 120_000));
    }

    @Test
    void aWatcherThatFallsOutOfTheBacklogIsCutOffAndToldWhereItWas() {
        Client slow = new Client("").watch(0).ask(2);
        Client prompt = new Client("").watch(0).ask(Long.MAX_VALUE);
        for (int n = 1; n <= 20; n++) {
            state.put("a", "x".repeat(1 << 20));
            state.apply(Commands.compact(n));
        }
        assertThat(watches.backlogBytes()).isBetween(15L << 20, room.limit());
        time.advanceTimeBy(Watches.SWEEP);
        assertThat(watches.backlogBytes()).isZero();

        assertThat(slow.ask(1).lagged).isTrue();
        assertThat(slow.ended).isTrue();
        assertThat(slow.position).isEqualTo(1);
        assertThat(prompt.told).hasSize(20);
    }

    @Test
    void aStalledWatcherLosesItsBacklogAndThenItsStream() {
        Client stalled = new Client("").watch(0).ask(1);
        state.put("a", "x");
        state.apply(Commands.compact(1));
        time.advanceTimeBy(Watches.SWEEP.multipliedBy(Watches.SWEEPS_BEHIND_HISTORY - 1));
        assertThat(watches.backlogBytes()).isPositive();
        time.advanceTimeBy(Watches.SWEEP);
        assertThat(watches.backlogBytes()).isZero();
        time.advanceTimeBy(Watches.SWEEP.multipliedBy(Watches.SWEEPS_AFTER_CUT));
        assertThat(stalled.failure).isInstanceOf(TimeoutException.class);
        assertThat(watches.count()).isZero();
    }

    @Test
    void theBatchesOfManyStalledWatchersLeaveRoomForAPromptWatcher() {
        for (int n = 0; n < 500; n++) {
            new Client("").watch(0).ask(2);
        }
        Client prompt = new Client("").watch(0).ask(Long.MAX_VALUE);
        state.fill("a", 1_000, UnaryOperator.identity());
        assertThat(prompt.told).hasSize(1_000);
        assertThat(room.taken()).isLessThan(room.limit() / 3);
    }

    @Test
    void watchersShareAnEncodingUnlessTheTransactionEndsEarlierForOne() {
        AtomicInteger calls = new AtomicInteger();
        WatchEvent.Encoding encoding = changed -> {
            calls.incrementAndGet();
            return new byte[changed.more() ? 1 : 0];
        };
        state.transact(StoreFixture.putOf("a"), StoreFixture.putOf("b"));
        assertThat(encodedSizes("", encoding)).containsExactly(1, 0);
        assertThat(encodedSizes("", encoding)).containsExactly(1, 0);
        assertThat(calls).hasValue(2);
        assertThat(encodedSizes("a", encoding)).containsExactly(0);
        assertThat(calls).hasValue(3);

        int half = (int) EncodedChanges.MAX_BYTES / 2;
        assertThat(encodedSizes("", changed -> new byte[half])).containsExactly(half, half);
        assertThat(encodedSizes("a", encoding)).containsExactly(0);
        assertThat(calls).as("the limit has displaced the encoding").hasValue(4);
    }

    private List<Integer> encodedSizes(String prefix, WatchEvent.Encoding encoding) {
        List<Integer> sizes = new ArrayList<>();
        watches.watch(StoreFixture.bytes(prefix), 1, prefix, Watches.Delivery.COPIED)
                .ofType(WatchEvent.Batch.class)
                .flatMapIterable(batch -> batch.encoded(encoding))
                .subscribe(bytes -> sizes.add(bytes.length));
        return sizes;
    }

    private static List<Long> revisions(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    @Test
    void moreThanTheLimitAreRefused() {
        List<Client> clients = new ArrayList<>();
        for (int n = 0; n < Watches.MAX_WATCHERS; n++) {
            clients.add(new Client("own/" + n).watch(0));
        }
        StepVerifier.create(watches.watch(ByteString.EMPTY, 0, "another", Watches.Delivery.COPIED))
                .expectError(RaftException.Overloaded.class)
                .verify(Duration.ofSeconds(60));
        clients.get(0).cancel();
        time.advanceTime();
        assertThat(watches.count()).isEqualTo(Watches.MAX_WATCHERS - 1);
        new Client("again").watch(0);
        assertThat(watches.count()).isEqualTo(Watches.MAX_WATCHERS);
    }

    @Test
    void oneClientCannotTakeAllPlaces() {
        for (int n = 0; n < Watches.MAX_OF_CLIENT; n++) {
            watches.watch(ByteString.EMPTY, 0, "greedy", Watches.Delivery.COPIED)
                    .subscribe();
        }
        StepVerifier.create(watches.watch(ByteString.EMPTY, 0, "greedy", Watches.Delivery.COPIED))
                .expectErrorSatisfies(
                        refused -> assertThat(refused).hasMessageContaining(Watches.MAX_OF_CLIENT + " watches of this"))
                .verify(Duration.ofSeconds(60));
        assertThatExceptionOfType(RaftException.Overloaded.class).isThrownBy(() -> watches.requireRoom("greedy"));
        watches.requireRoom("modest");
        assertThat(new Client("modest").watch(0).ask(1).position).isZero();
    }

    @Test
    void clientsThatDoNotReadTakeHalfOfTheMemoryAtMostAndGiveWayToThoseThatDo() {
        state.put("large", "x".repeat(1 << 20));
        List<Client> clients = new ArrayList<>();
        for (int n = 0; n < 10; n++) {
            clients.add(new Client("large").watch(1).ask(2)); // the bookmark and the change, which it does not read
        }
        List<Client> waiting =
                clients.stream().filter(client -> client.told.isEmpty()).toList();
        assertThat(waiting).hasSize(8);
        assertThat(room.taken()).isBetween(6L << 20, 8L << 20);

        clients.get(0).ask(1); // it has read the change
        assertThat(waiting.get(0).told).containsExactly(1L);
        time.advanceTimeBy(Watches.SWEEP.multipliedBy(5L * Watches.SWEEPS_AFTER_CUT));
        assertThat(clients).allSatisfy(client -> assertThat(client.told).containsExactly(1L));
        assertThat(clients.get(0).failure).isNull();
        assertThat(clients.get(1).failure).isInstanceOf(TimeoutException.class);
    }

    @Test
    void aLargeEventThatIsSentInSlicesCountsOnceUntilItsLastWatcherIsDone() {
        List<Client> frozen = new ArrayList<>();
        for (int n = 0; n < 80; n++) {
            frozen.add(new Client("large").watch(0, Watches.Delivery.SLICED).ask(2));
        }
        Client prompt = new Client("other").watch(0, Watches.Delivery.SLICED).ask(Long.MAX_VALUE);

        state.put("large", "x".repeat(1 << 20));
        state.put("other", "x".repeat(1 << 20));
        state.put("other", "x".repeat(1 << 20));

        assertThat(frozen).allSatisfy(client -> assertThat(client.told).containsExactly(1L));
        assertThat(prompt.told).containsExactly(2L, 3L);
        frozen.subList(1, 40).forEach(Client::cancel);
        frozen.subList(40, 80).forEach(client -> client.ask(1));
        assertThat(room.taken()).isBetween(3L << 20, 4L << 20);
        frozen.getFirst().cancel();
        assertThat(room.taken()).isZero();
    }

    @Test
    void prefixesTakeTurnsWhileMemoryIsShort() {
        for (int n = 0; n < 80; n++) {
            new Client("large").watch(0).ask(2);
        }
        Client prompt = new Client("other").watch(0).ask(Long.MAX_VALUE);
        state.put("large", "x".repeat(1 << 20));
        time.advanceTimeBy(Watches.SWEEP);
        state.put("other", "x".repeat(1 << 20));
        time.advanceTimeBy(Watches.SWEEP);
        assertThat(room.isWanted()).isTrue();

        time.advanceTimeBy(Watches.SWEEP.multipliedBy(Watches.SWEEPS_AFTER_CUT));

        assertThat(prompt.told).containsExactly(2L);
    }

    @Test
    void aSnapshotInPlaceOfTheStoreMakesGoodForWatchersWhatItReachesAndCutsOffTheOthers() {
        StoreFixture other = new StoreFixture();
        other.apply(Commands.set(SettingsChange.newBuilder().setHistory(1_000).build()));
        for (int n = 1; n <= 1_500; n++) {
            other.put("a", "" + n);
        }
        Client far = new Client("").watch(0).ask(Long.MAX_VALUE);
        state.put("a", "1");
        time.advanceTime();
        Client reached = new Client("").watch(1_400).ask(Long.MAX_VALUE);

        state.store.restore(other.store.snapshot()).block(StoreFixture.SOON);
        time.advanceTime();
        assertThat(far.lagged).isTrue();
        assertThat(far.position).isEqualTo(1);
        assertThat(reached.told).hasSize(101).startsWith(1_400L).endsWith(1_500L);
    }

    /** Clients of every pace come, ask, go and come back where they were, while the store moves and snapshots land. */
    @ParameterizedTest
    @Tag("slow")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void nothingIsMissedAndNothingIsToldTwice(long seed) {
        RandomGenerator random = new SplittableRandom(seed);
        List<Change> made = new ArrayList<>();
        List<Client> clients = new ArrayList<>();
        for (int n = 0; n < 12; n++) {
            clients.add(new Client(List.of("", "a", "a/1", "b/", "c").get(random.nextInt(5))).watch(1));
        }
        for (int step = 0; step < 4_000; step++) {
            int which = random.nextInt(clients.size());
            Client client = clients.get(which);
            switch (random.nextInt(12)) {
                case 0 -> client.ask(1 + random.nextInt(20));
                case 1 -> time.advanceTimeBy(Duration.ofMillis(random.nextInt(3_000)));
                case 2 -> {
                    if (random.nextInt(20) == 0) {
                        clients.set(which, resumed(client));
                    }
                }
                case 3 -> {
                    if (random.nextInt(60) == 0) {
                        state.store
                                .restore(state.store.snapshot().doOnNext(piece -> {
                                    clients.get(random.nextInt(clients.size())).ask(random.nextInt(20));
                                    time.advanceTimeBy(Duration.ofMillis(random.nextInt(3_000)));
                                }))
                                .block(StoreFixture.SOON);
                    }
                }
                default -> {
                    String key = List.of("a", "b", "c").get(random.nextInt(3)) + "/" + random.nextInt(3);
                    if (random.nextInt(4) == 0) {
                        state.delete(key);
                    } else {
                        state.put(key, "x");
                    }
                    if (state.store.revision() > made.size()) {
                        made.add(new Change(state.store.revision(), ByteString.copyFromUtf8(key), null));
                    }
                }
            }
        }
        for (Client client : clients) {
            client.ask(Long.MAX_VALUE);
            time.advanceTime();
            List<Long> expected = made.stream()
                    .filter(change -> change.key().toStringUtf8().startsWith(client.prefix))
                    .map(Change::revision)
                    .toList();
            assertThat(client.told)
                    .as("seed %d, prefix '%s'", seed, client.prefix)
                    .isEqualTo(expected);
        }
    }

    private Client resumed(Client before) {
        before.cancel();
        Client after = new Client(before.prefix);
        after.told.addAll(before.told);
        after.position = before.position;
        return after.watch(before.position + 1);
    }
}
