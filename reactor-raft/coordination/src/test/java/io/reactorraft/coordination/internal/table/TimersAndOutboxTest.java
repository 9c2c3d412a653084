package io.reactorraft.coordination.internal.table;

import static io.reactorraft.coordination.internal.table.TestTables.await;
import static io.reactorraft.coordination.internal.table.TestTables.complete;
import static io.reactorraft.coordination.internal.table.TestTables.refused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.TablesStatus;
import io.reactorraft.coordination.table.Tx;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/** Timers and events follow their transactions, and their failures stay visible. */
class TimersAndOutboxTest {

    @AutoClose
    private final TestTables group = new TestTables();

    private final Tables tables = group.tables;
    private final Table<Integer, Long> numbers = group.numbers;

    private void add(Long amount, Tx tx) {
        if (amount < 0) {
            throw new IllegalStateException("x".repeat(1_000));
        }
        tx.put(numbers, 1, tx.get(numbers, 1).orElse(0L) + amount);
    }

    @Test
    void aTimerRunsOnceAtItsTimeUnlessItIsReplacedOrCancelled() {
        tables.onTimer(Long.class, this::add);
        group.instance(TableSettings.DEFAULTS).onTimer(Long.class, this::add);
        complete(tables.execute(tx -> {
            IntStream.range(0, 2 * Timers.MAX_AT_ONCE).forEach(i -> tx.after(Duration.ofMinutes(10), "due/" + i, 1L));
            tx.after(Duration.ofMinutes(5), "replaced", 10_000L);
            tx.after(Duration.ofMinutes(5), "cancelled", 10_000L);
        }));
        complete(tables.execute(tx -> {
            tx.after(Duration.ofMinutes(20), "replaced", 1_000L);
            assertThat(tx.cancel("cancelled")).isTrue();
        }));
        group.raft.advanceTime(Duration.ofMinutes(10));
        group.awaitStatus(status -> status.timers().size() == 1);
        assertThat(await(numbers.get(1))).isEqualTo(512);
        group.raft.advanceTime(Duration.ofMinutes(10));
        group.awaitStatus(status -> status.timers().size() == 0);
        assertThat(await(numbers.get(1))).isEqualTo(1_512);
    }

    @Test
    void aCallThatJoinsADelayedRoundDoesNotGetTheTimeOfItsStart() {
        CompletableFuture<Void> roundWaits = new CompletableFuture<>();
        CompletableFuture<Void> threadIsFree = new CompletableFuture<>();
        Tables delayed = group.instance(TableSettings.DEFAULTS, Schedulers.parallel(), Schedulers.fromExecutor(task -> {
            roundWaits.complete(null);
            Mono.fromFuture(threadIsFree).publishOn(Schedulers.boundedElastic()).subscribe(null, null, task);
        }));
        CompletableFuture<Instant> first = timeOfFirstRun(delayed);
        complete(Mono.fromFuture(roundWaits));

        group.raft.advanceTime(Duration.ofSeconds(1));
        group.skip(Duration.ofSeconds(1));
        CompletableFuture<Instant> second = timeOfFirstRun(delayed);
        threadIsFree.complete(null);

        assertThat(Duration.between(await(Mono.fromFuture(first)), await(Mono.fromFuture(second))))
                .isGreaterThanOrEqualTo(Duration.ofSeconds(1));
    }

    private static CompletableFuture<Instant> timeOfFirstRun(Tables tables) {
        CompletableFuture<Instant> time = new CompletableFuture<>();
        tables.execute(tx -> time.complete(tx.now())).subscribe(null, time::completeExceptionally);
        return time;
    }

    @Test
    void failingTimersHoldUpNoOtherEvenInFullTablesAndCanBeDropped() {
        Tables full = group.instance(TableSettings.DEFAULTS.withQuotaBytes(1));
        full.onTimer(Long.class, this::add);
        tables.onTimer(Long.class, this::add);
        complete(tables.execute(tx -> {
            IntStream.rangeClosed(0, StatusReader.MAX_TROUBLES).forEach(i -> tx.after(Duration.ZERO, "bad/" + i, -1L));
            tx.after(Duration.ofMillis(1), "good", 7L);
        }));
        TablesStatus.Backlog timers = group.awaitStatus(status ->
                        status.timers().failing() == 101 && status.timers().size() == 101)
                .timers();
        assertThat(await(numbers.get(1))).isEqualTo(7);
        assertThat(timers.troubles()).hasSize(StatusReader.MAX_TROUBLES).first().satisfies(trouble -> {
            assertThat(trouble.id()).isEqualTo("bad/0");
            assertThat(trouble.error())
                    .startsWith("java.lang.IllegalStateException: x")
                    .hasSize(256);
        });
        group.raft.advanceTime(Duration.ofMinutes(1));
        group.awaitStatus(status -> status.timers().troubles().getFirst().failures() > 1);
        assertThat(await(tables.admin().dropTimer("bad/0"))).isTrue();
        assertThat(group.status().timers().failing()).isEqualTo(100);
    }

    @Test
    void aTimerWithoutAMethodWaitsVisiblyForAReleaseThatHasOne() {
        Sinks.Empty<Void> rolledBack = Sinks.empty();
        Tables newer = ((TableSource) group.coordination).tables(TableSettings.DEFAULTS, new TableHost() {
            @Override
            public Mono<Void> workEnds() {
                return rolledBack.asMono();
            }
        });
        newer.onTimer(Long.class, this::add);
        complete(newer.execute(tx -> tx.after(Duration.ofMinutes(10), "new", 1L)));
        rolledBack.tryEmitEmpty();
        group.raft.advanceTime(Duration.ofMinutes(12));
        assertThat(group.awaitStatus(status -> !status.timers().troubles().isEmpty())
                        .timers()
                        .troubles())
                .containsExactly(new TablesStatus.Trouble("new", "Long", 0, ""));
        tables.onTimer(Long.class, this::add);
        assertThat(await(numbers.watch(1).flatMap(Mono::justOrEmpty).next())).isEqualTo(1);
    }

    @Test
    void whatCouldNeverRunIsNotStored() {
        refused(
                tables.execute(tx -> tx.emit("lost")),
                IllegalArgumentException.class,
                "no method for the event java.lang.String");
        refused(
                tables.execute(tx -> tx.after(Duration.ZERO, "id", "lost")),
                IllegalArgumentException.class,
                "@OnTimer");
        tables.onTimer(Long.class, this::add);
        refused(tables.execute(tx -> tx.at(Instant.MAX, "id", 1L)), RaftException.Rejected.class, "1970 to 9999");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> tables.onTimer(Long.class, this::add))
                .withMessageContaining("already");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> tables.onTimer(Runnable.class, (work, tx) -> {}))
                .withMessageContaining("make the type sealed");
    }

    @Test
    void eventsArriveInTheOrderOfTheirCommits() {
        List<Long> delivered = Collections.synchronizedList(new ArrayList<>());
        tables.onEvent(Long.class, (event, id) -> Mono.fromRunnable(() -> delivered.add(event)));
        int events = Outbox.MAX_AT_ONCE + 1;
        complete(Flux.range(0, events)
                .flatMap(
                        i -> tables.execute(tx -> {
                            add(1L, tx);
                            tx.emit(tx.get(numbers, 1).orElseThrow());
                        }),
                        events)
                .then());
        group.awaitStatus(status -> status.events().size() == 0);
        assertThat(delivered).isSorted().doesNotHaveDuplicates().hasSize(events);
    }

    @Test
    void aFailingEventKeepsItsIdAndHoldsUpLaterOnesUntilItIsDropped() {
        List<String> attempts = Collections.synchronizedList(new ArrayList<>());
        tables.onEvent(String.class, (event, id) -> {
            attempts.add(event + " " + id);
            if (event.equals("bad")) {
                throw new NoClassDefFoundError("Mailer");
            }
            return Mono.empty();
        });
        complete(tables.execute(tx -> List.of("first", "bad", "last").forEach(tx::emit)));
        TablesStatus.Backlog events = group.awaitStatus(
                        status -> status.events().troubles().stream().anyMatch(trouble -> trouble.failures() > 1))
                .events();
        assertThat(events.size()).isEqualTo(2);
        TablesStatus.Trouble trouble = events.troubles().getFirst();
        assertThat(trouble.error()).contains("Mailer");
        assertThat(List.copyOf(attempts).stream().skip(1)).containsOnly("bad " + trouble.id());

        assertThat(await(tables.admin().dropEvent(trouble.id()))).isTrue();
        group.awaitStatus(status -> status.events().size() == 0);
        assertThat(attempts.getLast()).startsWith("last ");
    }
}
