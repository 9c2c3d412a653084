package io.reactorraft.coordination.internal.table;

import static io.reactorraft.coordination.internal.table.TestTables.PATIENCE;
import static io.reactorraft.coordination.internal.table.TestTables.await;
import static io.reactorraft.coordination.internal.table.TestTables.complete;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.replica.TableLog;
import io.reactorraft.coordination.table.Row;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableChange;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;

/** Readers that are idle keep no old rows, and those that stand still share one budget. */
class ReadersTest {

    private static final int QUOTA = 1 << 20;
    private static final int ROWS = 20;

    @AutoClose
    private final TestTables group = new TestTables();

    private final Tables tables = group.instance(TableSettings.DEFAULTS.withQuotaBytes(QUOTA));
    private final Table<Integer, String> texts = tables.table("texts", Integer.class, String.class);

    /** Each version of the rows takes most of a quarter of the quota. */
    private void rewriteAll(int version) {
        String text = String.valueOf(version).repeat(10_000);
        complete(Flux.range(0, ROWS).concatMap(key -> texts.put(key, text)).then());
    }

    private void rewriteBeyondTheBudget() {
        IntStream.range(1, 5).forEach(this::rewriteAll);
    }

    private void assertFreedBy(WeakReference<?> rows, Runnable writes) {
        writes.run();
        TestTables.awaitCollection(rows);
    }

    @Test
    @Tag("slow")
    void aStreamThatHasTakenAllKeepsNoRowsEvenIfItAsksForNoMore() {
        rewriteAll(0);
        WeakReference<?> rows = group.currentRows();
        StepVerifier.create(texts.within(0).changes(null).map(TableChange::kind), 3)
                .expectNext(TableChange.Kind.RESET, TableChange.Kind.PUT, TableChange.Kind.SYNCED)
                .then(() -> assertFreedBy(rows, () -> complete(texts.put(1, ""))))
                .thenCancel()
                .verify(PATIENCE);
    }

    @Test
    @Tag("slow")
    void aMethodThatHangsKeepsNoRowsAndItsEventCanBeDropped() {
        CompletableFuture<String> called = new CompletableFuture<>();
        CompletableFuture<Long> next = new CompletableFuture<>();
        tables.onEvent(Long.class, (event, id) -> {
            called.complete(id);
            return event == 1 ? Mono.never() : Mono.fromRunnable(() -> next.complete(event));
        });
        complete(tables.verify().then(tables.execute(tx -> List.of(1L, 2L).forEach(tx::emit))));
        WeakReference<?> rows = group.currentRows();
        String id = await(Mono.fromFuture(called));
        assertFreedBy(rows, () -> complete(texts.put(1, "")));
        assertThat(await(tables.admin().dropEvent(id))).isTrue();
        assertThat(next).succeedsWithin(PATIENCE).isEqualTo(2L);
    }

    @Test
    @Tag("slow")
    void aFunctionThatWasGivenUpKeepsNoRows() {
        Tables blocking = group.instanceThatMayBlock();
        complete(group.numbers.put(1, 1L).then(blocking.verify()));
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> release = new CompletableFuture<>();
        WeakReference<?> rows = group.currentRows();
        CompletableFuture<Void> call = blocking.execute(tx -> {
                    tx.count(group.numbers);
                    entered.complete(null);
                    release.join();
                })
                .toFuture();
        complete(Mono.fromFuture(entered));
        group.skip(TableLog.TIMEOUT);
        assertThat(call).failsWithin(PATIENCE);
        assertFreedBy(rows, () -> complete(group.numbers.put(1, 2L)));
        release.complete(null);
    }

    @Test
    void aLoneListingEndsHoweverMuchIsWrittenMeanwhile() {
        rewriteAll(0);
        StepVerifier.create(texts.list().map(row -> row.value().charAt(0)).hide(), 1)
                .expectNext('0')
                .then(this::rewriteBeyondTheBudget)
                .thenRequest(ROWS - 1)
                .thenConsumeWhile(version -> version == '0')
                .expectComplete()
                .verify(PATIENCE);
    }

    @Test
    void beyondTheBudgetTheListingThatHasStoodStillLongestFails() {
        List<StepVerifier> listings = new ArrayList<>();
        Sinks.Empty<Void> thaw = Sinks.empty();
        for (int version = 0; version < 4; version++) {
            rewriteAll(version);
            CompletableFuture<Void> frozen = new CompletableFuture<>();
            StepVerifier.Step<Row<Integer, String>> listing = StepVerifier.create(
                            texts.list().hide().concatMap(row -> {
                                frozen.complete(null);
                                return thaw.asMono().thenReturn(row);
                            }))
                    .thenConsumeWhile(_ -> true);
            listings.add(
                    switch (version) {
                        case 0 ->
                            listing.expectError(RaftException.Overloaded.class).verifyLater();
                        case 3 -> listing.expectComplete().verifyLater();
                        default -> listing.thenCancel().verifyLater();
                    });
            complete(Mono.fromFuture(frozen));
        }
        thaw.tryEmitEmpty();
        listings.getFirst().verify(PATIENCE);
        listings.getLast().verify(PATIENCE);
    }

    @Test
    void aHotRowDoesNotResetASubscriberThatIsSlowButMoving() {
        rewriteAll(0);
        Runnable writeHotRow = () -> complete(Flux.range(0, RowReader.MIN_CHANGES_TO_COMPACT + 1)
                .flatMap(i -> texts.put(0, "hot"), RowReader.MIN_CHANGES_TO_COMPACT)
                .then(texts.get(0)));
        StepVerifier.Step<TableChange.Kind> steps =
                StepVerifier.create(texts.changes().map(TableChange::kind), 1).expectNext(TableChange.Kind.RESET);
        for (int i = 0; i < ROWS; i++) {
            steps = steps.then(writeHotRow).thenRequest(1).expectNext(TableChange.Kind.PUT);
        }
        steps.thenRequest(2)
                .expectNext(TableChange.Kind.SYNCED, TableChange.Kind.PUT)
                .thenCancel()
                .verify(PATIENCE);
    }

    @Test
    void aFrozenStreamIsResetWhileAnotherContinues() {
        rewriteAll(0);
        Queue<TableChange.Kind> lively = new ConcurrentLinkedQueue<>();
        Sinks.Many<TableChange<Integer, String>> heard = Sinks.many().replay().latest();
        Disposable other =
                texts.changes().doOnNext(change -> lively.add(change.kind())).subscribe(heard::tryEmitNext);
        await(heard.asFlux()
                .filter(change -> change.kind() == TableChange.Kind.SYNCED)
                .next());
        StepVerifier.create(texts.changes(null), ROWS + 2)
                .expectNextCount(ROWS + 2)
                .then(() -> IntStream.range(1, 4).forEach(version -> {
                    rewriteAll(version);
                    await(heard.asFlux()
                            .filter(change -> Objects.equals(change.key(), ROWS - 1)
                                    && String.valueOf(change.value()).startsWith("" + version))
                            .next());
                }))
                .thenRequest(Long.MAX_VALUE)
                .expectNextMatches(change -> change.kind() == TableChange.Kind.RESET)
                .thenConsumeWhile(change -> String.valueOf(change.value()).startsWith("3"))
                .expectNextMatches(change -> change.kind() == TableChange.Kind.SYNCED)
                .thenCancel()
                .verify(PATIENCE);
        other.dispose();
        assertThat(lively).containsOnlyOnce(TableChange.Kind.RESET);
    }
}
