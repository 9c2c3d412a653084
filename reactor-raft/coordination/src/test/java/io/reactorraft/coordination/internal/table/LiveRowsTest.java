package io.reactorraft.coordination.internal.table;

import static io.reactorraft.coordination.internal.table.TestTables.PATIENCE;
import static io.reactorraft.coordination.internal.table.TestTables.await;
import static io.reactorraft.coordination.internal.table.TestTables.complete;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Consistency;
import io.reactorraft.coordination.internal.commit.Quota;
import io.reactorraft.coordination.internal.replica.PartGroup;
import io.reactorraft.coordination.internal.rows.Keyspace;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.table.Rows;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableChange;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;

/** A subscriber gets the rows, and then only what changes in its range. */
class LiveRowsTest {

    @AutoClose
    private final TestTables group = new TestTables();

    private final Tables tables = group.tables;
    private final Table<Integer, Long> numbers = group.numbers;

    record FlagId(String tenant, String name) {}

    private static String brief(TableChange<?, ?> change) {
        return change.kind()
                + (change.key() == null ? "" : " " + change.key())
                + (change.value() == null ? "" : "=" + change.value());
    }

    private static <K, V> List<TableChange<K, V>> untilSynced(Flux<TableChange<K, V>> changes) {
        return await(changes.takeUntil(change -> change.kind() == TableChange.Kind.SYNCED)
                .collectList());
    }

    @Test
    void aRangeHearsNothingOfOtherRowsAndGetsAnIdOnlyAfterAWholeTransaction() {
        Table<FlagId, Long> flags = tables.table("flags", FlagId.class, Long.class);
        complete(flags.put(new FlagId("a", "x"), 1L));
        StepVerifier.create(flags.within("a")
                        .before("a", "z")
                        .changes()
                        .map(change -> change.kind()
                                + (change.key() == null
                                        ? ""
                                        : " " + change.key().name())
                                + (change.id() == null ? "" : " with id")))
                .expectNext("RESET with id", "PUT x", "SYNCED with id")
                .then(() -> complete(flags.put(new FlagId("ab", "x"), 1L).then(flags.put(new FlagId("a", "z"), 1L))))
                .then(() -> complete(tables.execute(tx -> {
                    tx.remove(flags, new FlagId("a", "x"));
                    tx.put(flags, new FlagId("a", "y"), 2L);
                })))
                .expectNext("REMOVE x", "PUT y with id")
                .then(group::close)
                .expectComplete()
                .verify(PATIENCE);
    }

    @Test
    void aWatchShowsOneRow() {
        StepVerifier.create(numbers.watch(255)) // its key ends with the highest byte
                .expectNext(Optional.empty())
                .then(() ->
                        complete(numbers.put(254, 1L).then(numbers.put(256, 1L)).then(numbers.put(255, 2L))))
                .expectNext(Optional.of(2L))
                .then(() -> complete(numbers.remove(255)))
                .expectNext(Optional.empty())
                .thenCancel()
                .verify(PATIENCE);
    }

    @Test
    void aStateThatAnInstancePassesThroughWhileItRejoinsIsNotShown() {
        complete(numbers.put(1, 1L));
        PartGroup replica = new PartGroup(group.node);
        Mono<Boolean> rejoin = replica.read(Consistency.STALE, state -> {
            Flux<ByteBuffer> current = state.snapshot();
            state.restore(Flux.empty()).then(state.restore(current)).subscribe();
            return true;
        });
        StepVerifier.create(new RowFeeds(
                                replica, Workers.start("n1"), new ReaderBudget(_ -> Quota.MIN_BYTES), update -> {})
                        .follow(Keyspace.ROWS.all(), null)
                        .repeat()
                        .map(news -> Keyspace.ROWS.all().in(news.rows().tree()).count()))
                .expectNext(1)
                .then(() -> complete(rejoin))
                .expectNext(1)
                .then(() -> complete(numbers.put(2, 1L)))
                .expectNext(2)
                .thenCancel()
                .verify(PATIENCE);
    }

    @Test
    @Tag("slow")
    void aReaderResumesOnAnotherInstanceOrGetsAReset() {
        Table<Integer, Long> elsewhere = TestTables.numbersOf(group.instance(TableSettings.DEFAULTS));
        untilSynced(elsewhere.changes());
        complete(tables.execute(tx -> List.of(1, 2, 3, 4).forEach(key -> tx.put(numbers, key, 0L))));
        List<TableChange<Integer, Long>> first = untilSynced(numbers.changes(null));
        String id = Objects.requireNonNull(first.getLast().id());
        complete(numbers.remove(1)
                .then(numbers.remove(2))
                .then(numbers.put(2, 5L))
                .then(numbers.put(3, 6L)));

        assertThat(untilSynced(elsewhere.changes(id)))
                .map(LiveRowsTest::brief)
                .containsExactly("REMOVE 1", "PUT 2=5", "PUT 3=6", "SYNCED");
        for (String unfit :
                Arrays.asList(first.getFirst().id(), "", "<script>", "1-1", id + "000", "f".repeat(16) + "-1")) {
            assertThat(untilSynced(elsewhere.changes(unfit)))
                    .map(LiveRowsTest::brief)
                    .as(unfit)
                    .startsWith("RESET")
                    .hasSize(5);
        }

        for (int round = 0; round < 2; round++) {
            complete(tables.execute(
                    tx -> IntStream.range(0, RowFeeds.MAX_REMOVALS / 2).forEach(i -> tx.put(numbers, 10 + i, 0L))));
            complete(tables.execute(tx -> tx.list(numbers.from(10)).forEach(row -> tx.remove(numbers, row.key()))));
        }
        assertThat(untilSynced(elsewhere.changes(id))).map(LiveRowsTest::brief).startsWith("RESET");
    }

    @Test
    void anIdOfAnotherRangeGivesAReset() {
        Table<FlagId, Long> flags = tables.table("flags", FlagId.class, Long.class);
        complete(flags.put(new FlagId("a", "x"), 1L).then(flags.put(new FlagId("b", "x"), 2L)));
        String id = untilSynced(flags.within("a").changes(null)).getLast().id();

        assertThat(untilSynced(flags.within("a").changes(id)))
                .map(LiveRowsTest::brief)
                .containsExactly("SYNCED");
        for (Rows<?, Long> other :
                List.of(flags.within("b"), flags, flags.within("a").from("a", "y"), numbers)) {
            assertThat(untilSynced(other.changes(id)).getFirst().kind()).isEqualTo(TableChange.Kind.RESET);
        }
    }

    @Test
    void aSlowSubscriberGetsOnlyTheLatestValueOfEachRow() {
        StepVerifier.create(numbers.changes().map(LiveRowsTest::brief), 2)
                .expectNext("RESET", "SYNCED")
                .then(() -> complete(numbers.put(1, 1L)
                        .then(numbers.put(2, 1L))
                        .then(numbers.put(1, 2L))
                        .then(numbers.get(1))))
                .thenRequest(2)
                .expectNext("PUT 2=1", "PUT 1=2")
                .thenCancel()
                .verify(PATIENCE);
    }

    @Test
    void aRemoteReaderIsSentAwayByAnInstanceWithoutALeader() {
        complete(numbers.put(1, 1L));
        VirtualTimeScheduler time = VirtualTimeScheduler.create();
        Table<Integer, Long> rows = TestTables.numbersOf(group.instance(TableSettings.DEFAULTS, time));
        // The timers are set on other threads, so the time moves until they have fired.
        Disposable.Swap clock = Disposables.swap();
        Runnable passTime = () -> clock.update(Flux.interval(Duration.ofMillis(10))
                .subscribe(tick -> time.advanceTimeBy(LiveRows.MAX_WITHOUT_LEADER)));
        StepVerifier.create(rows.changes(null))
                .expectNextCount(3)
                .then(group.raft::loseLeadership)
                .then(passTime)
                .expectErrorMessage("this instance has had no leader for 10 s")
                .verify(PATIENCE);
        clock.dispose();
    }
}
