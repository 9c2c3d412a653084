package io.reactorraft.coordination.internal.table;

import static io.reactorraft.coordination.internal.table.TestTables.PATIENCE;
import static io.reactorraft.coordination.internal.table.TestTables.await;
import static io.reactorraft.coordination.internal.table.TestTables.complete;
import static io.reactorraft.coordination.internal.table.TestTables.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.commit.Watchdog;
import io.reactorraft.coordination.internal.replica.TableLog;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.Tables;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Neither a slow transaction nor the requests beside slow timers wait for ever. */
class FairnessTest {

    @AutoClose
    private final TestTables group = new TestTables();

    private final Tables tables = group.instanceThatMayBlock();
    private final Table<Integer, Long> numbers = TestTables.numbersOf(tables);
    private final CompletableFuture<Void> release = new CompletableFuture<>();

    @AfterEach
    void releaseFunctions() {
        release.complete(null);
    }

    /** Has another thread subscribe, since a function must not. */
    private static CompletableFuture<Void> start(Mono<Void> request) {
        return request.subscribeOn(Schedulers.parallel()).toFuture();
    }

    @Test
    void aSlowTransactionThatHasLostTwiceHoldsBackOnlyTheWritersOfItsRows() {
        complete(numbers.put(1, 0L));
        Mono<Void> ownRow = numbers.put(1, 1L);
        Mono<Void> otherRow = numbers.put(-2, 1L);
        List<CompletableFuture<Void>> writes = new CopyOnWriteArrayList<>();
        complete(tables.execute(tx -> {
            tx.put(numbers, -1, (long) tx.list(numbers.from(0)).size());
            // The turn follows the earlier runs, so it leaves the last one seconds to spare.
            group.skip(writes.size() < 2 ? Duration.ofSeconds(2) : Watchdog.SLOW);
            writes.add(start(ownRow));
            if (writes.size() < 3) {
                writes.getLast().join();
            } else {
                start(otherRow.repeat(2).then()).join();
                assertThat(writes.getLast()).isNotDone();
            }
        }));
        assertThat(writes).hasSize(3);
        assertThat(writes.getLast()).succeedsWithin(PATIENCE);
    }

    @Test
    void aCallThatHasSpentItsTimeOnConflictsIsToldSo() {
        complete(numbers.put(1, 0L));
        Mono<Void> write = numbers.put(1, 1L);
        refused(
                tables.execute(tx -> {
                    tx.put(numbers, 1, 2L);
                    group.skip(Watchdog.SLOW);
                    start(write).join();
                    group.skip(TableLog.TIMEOUT.dividedBy(2));
                }),
                RaftException.Overloaded.class,
                "other transactions changed what it had read, 2 times");
    }

    @Test
    void timersThatBlockHoldUpNeitherRequestsNorOtherClasses() {
        AtomicInteger entered = new AtomicInteger();
        CompletableFuture<Void> allThreadsBlock = new CompletableFuture<>();
        tables.onTimer(Long.class, (payload, tx) -> {
            group.skip(Watchdog.SLOW);
            if (entered.incrementAndGet() == Watchdog.MAX_SET_ASIDE) {
                allThreadsBlock.complete(null);
            }
            release.join();
        });
        tables.onTimer(String.class, (payload, tx) -> tx.put(numbers, 2, 2L));
        complete(tables.execute(tx -> LongStream.range(0, 100).forEach(i -> tx.after(Duration.ZERO, "slow/" + i, i))));
        assertThat(allThreadsBlock).succeedsWithin(PATIENCE);

        complete(tables.execute(tx -> tx.after(Duration.ZERO, "quick", "")));
        assertThat(await(numbers.watch(2).flatMap(Mono::justOrEmpty).next())).isEqualTo(2);
        assertThat(group.status().timers().failing()).isZero();
    }
}
