package io.reactorraft.coordination.internal.table;

import static io.reactorraft.coordination.internal.table.TestTables.PATIENCE;
import static io.reactorraft.coordination.internal.table.TestTables.await;
import static io.reactorraft.coordination.internal.table.TestTables.complete;
import static io.reactorraft.coordination.internal.table.TestTables.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.replica.TableLog;
import io.reactorraft.coordination.table.Row;
import io.reactorraft.coordination.table.Rows;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.Tx;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** What a caller of a transaction can rely on. The simulation checks serializability under faults. */
class TransactionsTest {

    @AutoClose
    private final TestTables group = new TestTables();

    private final Tables tables = group.tables;
    private final Table<Integer, Long> numbers = group.numbers;

    private Mono<Long> increment(Tables instance) {
        return instance.transact(tx -> increment(tx));
    }

    private long increment(Tx tx) {
        long next = tx.get(numbers, 1).orElse(0L) + 1;
        tx.put(numbers, 1, next);
        return next;
    }

    @Test
    void concurrentIncrementsOfSeveralInstancesEachCountOnce() {
        Tables other = group.instance(TableSettings.DEFAULTS);
        assertThat(await(Flux.range(0, 2_000)
                        .flatMap(i -> increment(i % 2 == 0 ? tables : other), 50)
                        .collectList()))
                .doesNotHaveDuplicates()
                .hasSize(2_000);
        assertThat(await(numbers.get(1))).isEqualTo(2_000);
    }

    @Test
    void aFunctionSeesItsOwnWritesInRanges() {
        complete(tables.execute(tx -> List.of(-2, 1, 3, 5).forEach(key -> tx.put(numbers, key, 0L))));
        complete(tables.execute(tx -> {
            assertThat(tx.remove(numbers, 3)).isTrue();
            assertThat(tx.remove(numbers, 3)).isFalse();
            tx.put(numbers, 4, 0L);
            assertThat(tx.list(numbers)).map(Row::key).containsExactly(-2, 1, 4, 5);
            assertThat(tx.first(numbers.after(1), 1)).map(Row::key).containsExactly(4);
            assertThat(tx.last(numbers.before(5), 2)).map(Row::key).containsExactly(4, 1);
            assertThat(tx.count(numbers.from(1))).isEqualTo(3);
            assertThat(tx.list(numbers.from(5).before(1))).isEmpty();
        }));
        assertThat(await(numbers.list().map(Row::key).collectList())).containsExactly(-2, 1, 4, 5);
        assertThat(await(numbers.first(2)
                        .concatWith(numbers.before(5).last(2))
                        .map(Row::key)
                        .collectList()))
                .containsExactly(-2, 1, 4, 1);
    }

    /** Another instance commits its change while the function runs for the first time. */
    private int runsBeside(Consumer<Tx> reads, Consumer<Tx> change) {
        Tables other = group.instance(TableSettings.DEFAULTS);
        AtomicInteger runs = new AtomicInteger();
        CompletableFuture<Void> changed = new CompletableFuture<>();
        Sinks.Empty<Void> hasRead = Sinks.empty();
        hasRead.asMono()
                .publishOn(Schedulers.parallel())
                .then(other.execute(change))
                .subscribe(null, changed::completeExceptionally, () -> changed.complete(null));
        complete(group.instanceThatMayBlock().execute(tx -> {
            runs.incrementAndGet();
            reads.accept(tx);
            tx.put(numbers, -1, 0L);
            hasRead.tryEmitEmpty();
            changed.join();
        }));
        return runs.get();
    }

    @Test
    void aFunctionRunsAgainOnlyIfWhatItReadHasChanged() {
        complete(tables.execute(tx -> List.of(10, 20, 30).forEach(key -> tx.put(numbers, key, 0L))));
        Rows<Integer, Long> positive = numbers.from(0);
        assertThat(runsBeside(tx -> tx.get(numbers, 5), tx -> tx.put(numbers, 5, 0L)))
                .isEqualTo(2);
        assertThat(runsBeside(tx -> tx.list(positive), tx -> tx.remove(numbers, 5)))
                .isEqualTo(2);
        assertThat(runsBeside(tx -> tx.list(positive), tx -> tx.put(numbers, 10, 1L)))
                .isEqualTo(2);
        assertThat(runsBeside(tx -> tx.first(positive, 2), tx -> tx.put(numbers, 15, 1L)))
                .isEqualTo(2);
        assertThat(runsBeside(tx -> tx.first(positive, 2), tx -> tx.put(numbers, 16, 1L)))
                .isEqualTo(1);
        assertThat(runsBeside(tx -> tx.last(positive, 1), tx -> tx.put(numbers, 29, 1L)))
                .isEqualTo(1);
        assertThat(runsBeside(tx -> tx.last(positive, 1), tx -> tx.put(numbers, 31, 1L)))
                .isEqualTo(2);
        assertThat(runsBeside(tx -> tx.count(positive), tx -> tx.put(numbers, 10, 2L)))
                .isEqualTo(1);
        assertThat(runsBeside(tx -> tx.count(positive), tx -> tx.put(numbers, 11, 2L)))
                .isEqualTo(2);
    }

    @Test
    void anExceptionReachesTheCallerUnchangedAndNothingIsWritten() {
        Error thrown = new StackOverflowError();
        StepVerifier.create(tables.execute(tx -> {
                    increment(tx);
                    throw thrown;
                }))
                .expectErrorSatisfies(error -> assertThat(error).isSameAs(thrown))
                .verify(PATIENCE);
        assertThat(await(increment(tables))).isEqualTo(1);
    }

    @Test
    void workOutsideTheFunctionIsRefusedInsteadOfLost() {
        refused(
                tables.transact(tx -> Mono.fromSupplier(() -> increment(tx))),
                IllegalArgumentException.class,
                "returned a publisher");
        refused(tables.transact(tx -> tx).map(this::increment), IllegalStateException.class, "has returned");
        refused(tables.execute(tx -> numbers.put(1, 1L)), IllegalStateException.class, "as in tx.put(table, key, row)");
        Mono<Long> read = numbers.get(1);
        refused(tables.transact(tx -> read.block()), IllegalStateException.class, "blocking");
        Mono<Void> write = numbers.put(1, 1L);
        refused(
                tables.execute(tx -> write.toFuture().getNow(null)),
                CompletionException.class,
                "as in tx.put(table, key, row)");
        StepVerifier.create(numbers.get(1)).expectComplete().verify(PATIENCE);
    }

    @Test
    void anotherThreadFailsTheTransactionEvenIfNobodySeesItsException() {
        refused(
                group.instanceThatMayBlock().execute(tx -> {
                    tx.put(numbers, 1, 1L);
                    CompletableFuture.runAsync(() -> tx.put(numbers, 2, 2L))
                            .exceptionally(_ -> null)
                            .join();
                }),
                IllegalStateException.class,
                "use no parallel stream");
        assertThat(await(numbers.list().count())).isZero();
    }

    @Test
    void aStaleReadNeedsNoLeader() {
        complete(numbers.put(1, 7L).then(numbers.get(1)));
        group.raft.loseLeadership();
        assertThat(await(tables.<Long>read(
                        Consistency.STALE, view -> view.get(numbers, 1).orElseThrow())))
                .isEqualTo(7);
    }

    @Test
    void aLostAnswerAndAChangeOfLeaderDoNotReachTheCaller() {
        complete(increment(tables));
        group.raft.loseNextAnswer();
        assertThat(await(increment(tables))).isEqualTo(2);
        group.raft.loseLeadership();
        CompletableFuture<Long> waiting = increment(tables).toFuture();
        group.raft.moveLeadershipTo("n2");
        assertThat(waiting).succeedsWithin(PATIENCE).isEqualTo(3L);
        group.raft.advanceTime(Duration.ofHours(1)); // the node's session expires
        assertThat(await(increment(tables))).isEqualTo(4);
    }

    @Test
    void withoutALeaderACallFailsAtItsDeadline() {
        complete(increment(tables));
        group.raft.loseLeadership();
        CompletableFuture<Long> waiting = increment(tables).toFuture();
        group.skip(TableLog.TIMEOUT);
        assertThat(waiting)
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .havingCause()
                .matches(RaftException::retryable);
    }

    @Test
    void aRepeatedRequestGetsItsFirstResultUntilTheWindowEnds() {
        Tables other = group.instance(TableSettings.DEFAULTS);
        assertThat(await(Flux.range(0, 20)
                        .flatMap(i -> (i % 2 == 0 ? tables : other)
                                .once("ada", "key", "request", Long.class, this::increment))
                        .collectList()))
                .containsOnly(1L);
        refused(
                tables.once("ada", "key", "other", Long.class, this::increment),
                RaftException.Rejected.class,
                "another request");
        refused(
                tables.once("ada", "", "request", Long.class, this::increment),
                RaftException.Rejected.class,
                "1 to 512 characters");
        assertThat(await(tables.once("ada", null, "request", Long.class, this::increment)))
                .isEqualTo(2);

        group.raft.advanceTime(TableSettings.DEFAULTS.idempotencyWindow());
        group.awaitStatus(status -> status.idempotencyKeys() == 0);
        assertThat(await(tables.once("ada", "key", "other", Long.class, this::increment)))
                .isEqualTo(3);
    }

    @Test
    void anExceptionIsNotRememberedButAnEmptyResultIs() {
        refused(
                tables.once(
                        "ada",
                        "key",
                        "request",
                        Long.class,
                        tx -> tx.get(numbers, 1).orElseThrow()),
                NoSuchElementException.class,
                "");
        complete(tables.once("ada", "key", "request", Void.class, tx -> {
                    increment(tx);
                    return null;
                })
                .repeat(1)
                .then());
        assertThat(await(numbers.get(1))).isEqualTo(1);
    }

    @Test
    void theGroupTakesTheNewRulesOnlyWithTheFirstWrite() {
        complete(group.coordination.map("other", Codec.utf8()).put("key", "value"));
        assertThat(await(tables.<Integer>read(view -> view.count(numbers)))).isZero();
        assertThat(await(tables.<Integer>transact(tx -> tx.count(numbers)))).isZero();
        assertThat(group.node.status().parts().getFirst().version()).isEqualTo(5);
        complete(increment(tables));
        assertThat(await(numbers.get(1))).isEqualTo(1);
        assertThat(group.node.status().parts().getFirst().version()).isEqualTo(6);
    }
}
