package io.reactorraft.benchmarks.database;

import io.reactorraft.RaftException;
import io.reactorraft.benchmarks.database.TablesMember.Account;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.Tx;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The calls that one member repeats in the background of {@link SlowTransactionsCommand}. One thread may call it. */
final class Contention {
    /** The result of a call that was not committed in time. */
    static final long FAILED = 0;

    /** A slow transaction rewrites one of so many rows that it reads. Rewriting 10,000 rows would exceed the size of a transaction. */
    static final int READS_PER_WRITE = 10;

    /** The rivals are few and pause. Otherwise the writers to other rows would gain the rivals' share of the cores during a turn. */
    private static final int RIVALS = 2;

    private static final Duration RIVAL_PAUSE = Duration.ofMillis(20);

    private final AtomicBoolean continues = new AtomicBoolean(true);
    private final CompletableFuture<List<Long>> results;

    private Contention(int callers, Supplier<Mono<Long>> call) {
        this.results = Flux.range(0, callers)
                .flatMap(_ -> Mono.defer(call)
                        .onErrorReturn(RaftException.Overloaded.class, FAILED)
                        .repeat(continues::get))
                .collectList()
                .toFuture();
    }

    /** Begins writers to the rows of the slow transactions. The result of a write is 1. */
    static Contention ofRivals(Supplier<Mono<Void>> write) {
        return new Contention(
                RIVALS, () -> Mono.delay(RIVAL_PAUSE).then(write.get()).thenReturn(1L));
    }

    /** Begins transactions that list the first rows, and deposit into some. The result of a transaction is the number of its runs. */
    static Contention ofSlowTransactions(
            Tables tables, Table<Integer, Account> accounts, int rows, Duration time, boolean computes) {
        return new Contention(1, () -> {
            AtomicLong runs = new AtomicLong();
            return tables.transact(tx -> {
                long end = System.nanoTime() + time.toNanos();
                listAndDeposit(tx, accounts, rows);
                spendUntil(end, computes);
                return runs.incrementAndGet();
            });
        });
    }

    private static void listAndDeposit(Tx tx, Table<Integer, Account> accounts, int rows) {
        tx.list(accounts.before(rows)).stream()
                .filter(row -> row.key() % READS_PER_WRITE == 0)
                .forEach(row -> tx.put(accounts, row.key(), row.value().afterDeposit()));
    }

    private static void spendUntil(long endNanos, boolean computes) {
        while (System.nanoTime() - endNanos < 0) {
            if (!computes) {
                LockSupport.parkNanos(endNanos - System.nanoTime());
            }
        }
    }

    /** Waits for the calls that have begun, and returns the results of all. Each caller makes at least one call. */
    List<Long> end() {
        continues.set(false);
        return results.join();
    }
}
