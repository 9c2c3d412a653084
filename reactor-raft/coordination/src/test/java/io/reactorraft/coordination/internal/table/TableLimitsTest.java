package io.reactorraft.coordination.internal.table;

import static io.reactorraft.coordination.internal.table.TestTables.PATIENCE;
import static io.reactorraft.coordination.internal.table.TestTables.await;
import static io.reactorraft.coordination.internal.table.TestTables.complete;
import static io.reactorraft.coordination.internal.table.TestTables.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.commit.Attempt;
import io.reactorraft.coordination.internal.commit.CallQueue;
import io.reactorraft.coordination.internal.commit.Quota;
import io.reactorraft.coordination.internal.commit.Watchdog;
import io.reactorraft.coordination.internal.replica.TableLog;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.table.Row;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.Tx;
import io.reactorraft.coordination.table.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** Past a limit, a call gets a clear error and changes nothing. A function that does not return harms only its own call. */
class TableLimitsTest {

    @AutoClose
    private final TestTables group = new TestTables();

    private final Tables tables = group.instanceThatMayBlock();
    private final Table<Integer, Long> numbers = TestTables.numbersOf(tables);
    private final Table<String, String> texts = tables.table("texts", String.class, String.class);
    private final CompletableFuture<Void> release = new CompletableFuture<>();

    @AfterEach
    void releaseFunctions() {
        release.complete(null);
    }

    private void rejected(Consumer<Tx> function, String message) {
        refused(tables.execute(function.andThen(tx -> tx.put(numbers, -1, 1L))), RaftException.Rejected.class, message);
        StepVerifier.create(numbers.get(-1)).expectComplete().verify(PATIENCE);
    }

    @Test
    void tooLargeAKeyRowOrTransactionIsRejected() {
        String largest = "x".repeat(Limits.MAX_VALUE_BYTES);
        rejected(tx -> tx.put(texts, "k".repeat(Key.MAX_BYTES), ""), "has 1025 bytes, and may have 1024");
        rejected(tx -> tx.put(texts, "k", largest + "x"), "has 262145 bytes, and may have 262144");
        rejected(tx -> IntStream.range(0, 5).forEach(i -> tx.put(texts, "k" + i, largest)), "more than 1310720 bytes");
        rejected(
                tx -> IntStream.range(0, Attempt.MAX_KEYS).forEach(i -> tx.get(numbers, i)),
                "reads more than 10000 keys");
        refused(
                tables.once("ada", null, "", String.class, _ -> largest.repeat(6)),
                RaftException.Rejected.class,
                "more than 1310720 bytes");
        tables.onEvent(Long.class, (event, id) -> Mono.empty());
        rejected(tx -> LongStream.range(0, Attempt.MAX_KEYS).forEach(tx::emit), "writes more than 10000 keys");
        assertThat(group.status().bytes()).isZero();

        // Together they exceed a batch, and each is near the limit of a transaction.
        complete(Flux.range(0, 3)
                .flatMap(call -> tables.execute(
                        tx -> IntStream.range(0, 4).forEach(i -> tx.put(texts, call + "/" + i, largest))))
                .then());
        assertThat(group.status().rows()).containsEntry("texts", 12);
    }

    @Test
    @Tag("slow")
    void onlyATransactionIsLimitedInTheRowsThatItLists() {
        complete(
                Flux.range(0, 2_000).flatMap(key -> numbers.put(key, 0L), 2_000).then());
        Consumer<View> listing =
                view -> IntStream.rangeClosed(0, Attempt.MAX_LISTED / 2_000).forEach(i -> view.list(numbers));
        rejected(listing::accept, "lists more than 100000 rows");
        assertThat(await(tables.<Boolean>read(view -> {
                    listing.accept(view);
                    return true;
                })))
                .isTrue();
    }

    @Test
    void fullTablesRefuseOnlyGrowthAndLeaveTheMapItsRoom() {
        Tables small = group.instance(TableSettings.DEFAULTS.withQuotaBytes(10_000));
        Table<String, String> rows = small.table("texts", String.class, String.class);
        complete(rows.put("a", "x".repeat(9_000)));
        refused(
                rows.put("b", "x".repeat(1_000)),
                RaftException.Overloaded.class,
                "the tables are full: their quota is 10000 bytes");
        assertThat(await(small.admin().status()).isFull()).isTrue();
        group.skip(Quota.ALARM_TIME);
        assertThat(await(small.admin().status()).isFull()).isFalse();
        refused(rows.put("b", "x".repeat(1_000)), RaftException.Overloaded.class, "full");
        complete(texts.put("b", "x".repeat(5_000))); // by an instance with a higher quota
        complete(rows.put("a", "y".repeat(9_000)));
        complete(group.coordination.map("other", Codec.utf8()).put("a", "x".repeat(20_000)));
        assertThat(await(rows.remove("a"))).isTrue();
        complete(rows.put("c", "x".repeat(1_000)));
        assertThat(await(small.admin().status()).isFull()).isFalse();
    }

    /** Starts a transaction that writes, and then ignores interrupts until the test releases it. */
    private CompletableFuture<Void> stuck(int key) {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> call = tables.execute(tx -> {
                    tx.put(numbers, key, 1L);
                    entered.complete(null);
                    release.join();
                })
                .toFuture();
        assertThat(entered).succeedsWithin(PATIENCE);
        return call;
    }

    @Test
    void otherTransactionsAndLocksOvertakeASlowFunctionWhichStillCommits() {
        CompletableFuture<Void> slow = stuck(1);
        complete(numbers.put(2, 2L));
        assertThat(await(group.coordination.lock("stock").hold(Mono.just("held"))))
                .isEqualTo("held");
        release.complete(null);
        assertThat(slow).succeedsWithin(PATIENCE);
        assertThat(await(numbers.get(1))).isEqualTo(1);
    }

    @Test
    void aFunctionThatRanBeforeASlowOneIsCommittedWithoutRunningAgain() {
        complete(numbers.put(0, 0L));
        AtomicInteger runs = new AtomicInteger();
        CompletableFuture<Void> isQueued = new CompletableFuture<>();
        CompletableFuture<Void> fast = tables.execute(tx -> {
                    tx.put(numbers, 1, (long) runs.incrementAndGet());
                    isQueued.join();
                })
                .toFuture();
        CompletableFuture<Void> slow = tables.execute(tx -> release.join()).toFuture();
        isQueued.complete(null);
        assertThat(fast).succeedsWithin(PATIENCE);
        assertThat(await(numbers.get(1))).isEqualTo(1);
        assertThat(slow).isNotDone();
    }

    @Test
    void aTimerThatNeverReturnsKeepsOneThread() {
        AtomicInteger runs = new AtomicInteger();
        CompletableFuture<Void> entered = new CompletableFuture<>();
        tables.onTimer(Long.class, (payload, tx) -> {
            runs.incrementAndGet();
            entered.complete(null);
            release.join();
        });
        complete(tables.execute(tx -> tx.after(Duration.ZERO, "id", 1L)));
        assertThat(entered).succeedsWithin(PATIENCE);
        group.skip(TableLog.TIMEOUT);
        group.awaitStatus(status -> status.timers().troubles().stream()
                .anyMatch(trouble -> trouble.error().contains("earlier attempt")));
        assertThat(runs).hasValue(1);
    }

    @Test
    void aFunctionThatLoopsIsInterruptedAndItsErrorShowsWhere() {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> call = tables.execute(tx -> {
                    tx.put(numbers, 1, 1L);
                    entered.complete(null);
                    while (!Thread.currentThread().isInterrupted()) {
                        Thread.onSpinWait();
                    }
                    release.complete(null);
                })
                .toFuture();
        assertThat(entered).succeedsWithin(PATIENCE);
        group.skip(TableLog.TIMEOUT);
        assertThat(call)
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .havingCause()
                .withMessageContaining("the function blocks or loops")
                .withStackTraceContaining("aFunctionThatLoops");
        assertThat(release).succeedsWithin(PATIENCE);
        complete(numbers.put(2, 2L));
        assertThat(await(numbers.list().map(Row::key).collectList())).containsExactly(2);
    }

    @Test
    void stuckFunctionsAndWaitingCallsAreBounded() {
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        for (int i = 0; i < Watchdog.MAX_SET_ASIDE; i++) {
            calls.add(stuck(i));
            group.skip(Watchdog.SLOW);
        }
        Disposable waiting = Flux.range(0, CallQueue.MAX_WAITING)
                .flatMap(i -> numbers.put(-1, 0L).onErrorComplete(), CallQueue.MAX_WAITING)
                .subscribe();
        refused(numbers.put(-1, 0L), RaftException.Overloaded.class, "10000 transactions wait");
        waiting.dispose();

        group.skip(TableLog.TIMEOUT);
        calls.forEach(call ->
                assertThat(call).failsWithin(PATIENCE).withThrowableThat().withMessageContaining("interrupted"));
        refused(numbers.put(-1, 0L), RaftException.Overloaded.class, "16 functions of transactions have not returned");
        release.complete(null);
        complete(numbers.put(-1, 0L).retry());
        assertThat(await(numbers.list().map(Row::key).collectList())).containsExactly(-1);
    }
}
