package io.reactorraft.coordination.internal.table;

import static io.reactorraft.coordination.internal.table.TestTables.await;
import static io.reactorraft.coordination.internal.table.TestTables.complete;
import static io.reactorraft.coordination.internal.table.TestTables.refused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.commit.Attempt;
import io.reactorraft.coordination.internal.commit.Quota;
import io.reactorraft.coordination.internal.replica.PartGroup;
import io.reactorraft.coordination.internal.rows.Keyspace;
import io.reactorraft.coordination.internal.rows.Stored;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.store.StoreView;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.StoredMessage;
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
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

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
            IntStream.range(0, 2 * TimerQueue.MAX_AT_ONCE)
                    .forEach(i -> tx.after(Duration.ofMinutes(10), "due/" + i, 1L));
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
    void anIdDoesNotReplaceATimerOfAnotherClass() {
        tables.onTimer(Long.class, this::add);
        tables.onTimer(String.class, (_, _) -> {});
        complete(tables.execute(tx -> tx.after(Duration.ofHours(1), "order", 1L)));
        refused(
                tables.execute(tx -> tx.after(Duration.ofHours(1), "order", "")),
                IllegalArgumentException.class,
                "of the class Long");
        complete(tables.execute(tx -> {
            tx.cancel("order");
            tx.after(Duration.ofHours(1), "order", "");
        }));
    }

    @Test
    void aTimerThatExceedsALimitLeavesTheOneThatItWouldReplace() {
        Queue<String> ran = new ConcurrentLinkedQueue<>();
        tables.onTimer(String.class, (payload, _) -> ran.add(payload));
        Table<Integer, String> texts = tables.table("texts", Integer.class, String.class);
        String large = "x".repeat(Limits.MAX_VALUE_BYTES);
        complete(tables.execute(tx -> tx.after(Duration.ofMinutes(1), "id", "first")));
        complete(tables.execute(tx -> {
            IntStream.range(0, 4).forEach(i -> tx.put(texts, i, large));
            assertThatThrownBy(() -> tx.after(Duration.ZERO, "id", large)).isInstanceOf(RaftException.Rejected.class);
        }));
        group.raft.advanceTime(Duration.ofMinutes(1));
        group.awaitStatus(status -> status.timers().size() == 0);
        assertThat(ran).containsOnly("first");
    }

    /** Changes rows directly, as another release or another clock has left them. */
    private void tamper(Consumer<Attempt> change) {
        Workers workers = Workers.start("n1");
        Quota quota = new Quota(Quota.MIN_BYTES, Long.MAX_VALUE, workers.nanoTime());
        complete(new TableAccess(
                        new PartGroup(group.node).tableLog(workers),
                        workers,
                        workers.cancels(),
                        TableHost.NONE,
                        quota,
                        Long.MAX_VALUE)
                .transact(attempt -> {
                    change.accept(attempt);
                    return null;
                }));
    }

    private Tables withoutWork() {
        Tables idle = ((TableSource) group.coordination).tables(TableSettings.DEFAULTS, new TableHost() {
            @Override
            public Mono<Void> workBegins() {
                return Mono.never();
            }
        });
        idle.onTimer(Long.class, this::add);
        idle.onEvent(Long.class, (_, _) -> Mono.empty());
        return idle;
    }

    @Test
    void halfATimerIsRemovedWithoutRunning() {
        complete(withoutWork().execute(tx -> tx.after(Duration.ZERO, "half", 1L)));
        tamper(attempt -> attempt.remove(Keyspace.TIMER_IDS.key("half")));
        group.raft.advanceTime(Duration.ofHours(1));
        assertThat(group.status().timers().due()).isEqualTo(1);
        tables.onTimer(Long.class, this::add);
        group.awaitStatus(status -> status.timers().due() == 0);
        assertThat(await(numbers.list().count())).isZero();
    }

    @Test
    void pausesThatAClockSetADayAheadEndOnceItIsCorrected() {
        complete(withoutWork().execute(tx -> {
            tx.after(Duration.ofDays(1), "paused", 1L);
            tx.after(Duration.ofDays(1), "meant", 10L);
            tx.emit(1L);
        }));
        tamper(attempt -> {
            StoredMessage timer = Objects.requireNonNull(Timers.find(attempt, "paused"));
            attempt.put(
                    Keyspace.TIMER_IDS.key("paused"),
                    timer.toBuilder().setFailures(1).build().toByteString());
            attempt.put(Keyspace.FAILING_TIMERS.key("paused"), ByteString.EMPTY);
            StoreView.Entry event =
                    attempt.list(Keyspace.EVENTS.all(), 1, false).getFirst();
            Instant tomorrow = attempt.now().plus(Duration.ofDays(1));
            attempt.put(
                    event.key().toByteArray(),
                    Stored.failed(Stored.message(event.value().value()), new Error(), tomorrow)
                            .toByteString());
        });
        tables.onTimer(Long.class, this::add);
        tables.onEvent(Long.class, (_, _) -> Mono.empty());
        group.awaitStatus(
                status -> status.timers().size() == 1 && status.events().size() == 0);
        assertThat(await(numbers.get(1))).isEqualTo(1);
    }

    @Test
    void aMethodThatBlocksForLongIsCalledOnceAndOnlyAPublisherIsCancelled() {
        VirtualTimeScheduler time = VirtualTimeScheduler.create();
        Tables slow = group.instance(TableSettings.DEFAULTS, time);
        Queue<String> calls = new ConcurrentLinkedQueue<>();
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> release = new CompletableFuture<>();
        slow.onEvent(String.class, (event, id) -> {
            calls.add(event);
            entered.complete(null);
            release.join();
            return event.equals("hangs") ? Mono.never() : Mono.empty();
        });
        complete(slow.execute(tx -> List.of("blocks", "hangs").forEach(tx::emit)));
        complete(Mono.fromFuture(entered));
        time.advanceTimeBy(Outbox.MAX_DELIVERY.multipliedBy(2));
        release.complete(null);
        TablesStatus status = group.awaitStatus(now -> {
            time.advanceTimeBy(Duration.ofMinutes(1));
            return now.events().failing() == 1;
        });
        assertThat(status.events().size()).isEqualTo(1);
        assertThat(status.events().troubles().getFirst().error()).contains("TimeoutException");
        assertThat(calls).containsOnlyOnce("blocks");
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
