package io.reactorraft.coordination.internal.table;

import static io.reactorraft.coordination.internal.table.TestTables.await;
import static io.reactorraft.coordination.internal.table.TestTables.complete;
import static io.reactorraft.coordination.internal.table.TestTables.refused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Codec;
import io.reactorraft.coordination.table.Row;
import io.reactorraft.coordination.table.RowCodec;
import io.reactorraft.coordination.table.ShapeException;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.TablesAdmin;
import io.reactorraft.coordination.table.TablesStatus;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The group records the shapes of a table in their order, and an operator needs no classes. */
class ShapesAndAdminTest {

    @AutoClose
    private final TestTables group = new TestTables();

    /** Stores text. It refuses earlier shapes that its own name does not begin with, and marks what it does with later ones. */
    private record Shaped(String shape) implements RowCodec<String> {
        @Override
        public ByteBuffer encode(String value) {
            return Codec.utf8().encode(value);
        }

        @Override
        public String decode(ByteBuffer bytes) {
            String text = Codec.utf8().decode(bytes);
            if (text.equals("unreadable in " + shape)) {
                throw new IllegalArgumentException("the constructor refuses it");
            }
            return text;
        }

        @Override
        public List<String> lossesFrom(String earlier) {
            return shape.startsWith(earlier) ? List.of() : List.of(shape + " loses " + earlier);
        }

        @Override
        public LaterRows<String> later(String later) {
            return new LaterRows<>() {
                @Override
                public String decode(ByteBuffer row) {
                    String text = Codec.utf8().decode(row);
                    if (text.equals("beyond " + shape)) {
                        throw new IllegalArgumentException("it has a new constant");
                    }
                    return text + " of " + later;
                }

                @Override
                public boolean hasUnknown(ByteBuffer row) {
                    return !Codec.utf8().decode(row).equals("plain");
                }

                @Override
                public ByteBuffer rewrite(ByteBuffer row, String value) {
                    decode(row.duplicate());
                    return encode(value + " over " + Codec.utf8().decode(row));
                }
            };
        }
    }

    private Tables release(String shape) {
        Tables tables = group.instance(TableSettings.DEFAULTS.withCodec(String.class, new Shaped(shape)));
        textsOf(tables);
        return tables;
    }

    private static Table<Integer, String> textsOf(Tables tables) {
        return tables.table("texts", Integer.class, String.class);
    }

    @Test
    void anEarlierReleaseKeepsTheShapeOfALaterRow() {
        Table<Integer, String> first = textsOf(release("a"));
        Table<Integer, String> second = textsOf(release("ab"));
        complete(first.put(1, "old"));
        assertThat(await(second.get(1))).isEqualTo("old");
        complete(second.put(1, "new").then(first.put(1, "blind")));
        assertThat(await(second.get(1))).isEqualTo("blind over new");
        assertThat(await(textsOf(release("a")).get(1))).isEqualTo("blind over new of ab");
    }

    @Test
    void anEarlierReleaseMovesOnlyRowsThatItKnowsWhole() {
        Tables first = release("a");
        Table<Integer, String> texts = textsOf(first);
        Table<Integer, String> archive = first.table("archive", Integer.class, String.class);
        complete(first.verify()
                .then(textsOf(release("ab")).put(1, "new"))
                .then(textsOf(release("ab")).put(2, "plain")));
        IntFunction<Mono<Void>> move = key -> first.execute(tx -> {
            tx.put(archive, key, tx.get(texts, key).orElseThrow());
            tx.remove(texts, key);
        });
        refused(move.apply(1), ShapeException.class, "which a move would lose");
        complete(move.apply(2));
        assertThat(await(first.<Boolean>transact(tx -> tx.remove(texts, 1)))).isTrue();
    }

    /** Notes the timers and events that the release gets. Without {@code works}, it only stores them. */
    private Tables releaseWithMethods(String shape, boolean works, Queue<String> got) {
        Tables tables = ((TableSource) group.coordination)
                .tables(TableSettings.DEFAULTS.withCodec(String.class, new Shaped(shape)), new TableHost() {
                    @Override
                    public Mono<Void> workBegins() {
                        return works ? Mono.empty() : Mono.never();
                    }
                });
        tables.onTimer(String.class, (payload, tx) -> got.add(shape + " got " + payload));
        tables.onEvent(String.class, (event, id) -> Mono.fromRunnable(() -> got.add(shape + " got " + event)));
        complete(tables.verify());
        return tables;
    }

    @Test
    void timersAndEventsOfALaterReleaseWaitForThatReleaseAndHoldUpNoOtherTimer() {
        Queue<String> got = new ConcurrentLinkedQueue<>();
        Tables earlier = releaseWithMethods("a", true, got);
        int waiting = TimerQueue.MAX_AT_ONCE + 1;
        complete(releaseWithMethods("ab", false, got).execute(tx -> {
            IntStream.range(0, waiting).forEach(i -> tx.after(Duration.ZERO, "new/" + i, "timer"));
            tx.emit("event");
        }));
        group.raft.advanceTime(Duration.ofDays(1));
        complete(earlier.execute(tx -> tx.after(Duration.ZERO, "old", "own")));
        TablesStatus status = group.awaitStatus(now -> now.timers().size() == waiting);
        assertThat(got).containsOnly("a got own");
        assertThat(status.timers().troubles()).hasSize(1);
        assertThat(status.events().troubles()).hasSize(1);

        releaseWithMethods("ab", true, got);
        group.awaitStatus(now -> now.timers().size() + now.events().size() == 0);
        assertThat(got).containsOnly("a got own", "ab got timer", "ab got event");
    }

    @Test
    void aRowThatARollbackCannotReadIsNamedAndCanBeRepaired() {
        complete(release("a").verify().then(textsOf(release("ab")).put(7, "beyond a")));
        Tables rolledBack = release("a");
        complete(rolledBack.verify());
        assertThat(await(rolledBack.admin().status()).unreadableRows())
                .singleElement()
                .satisfies(row -> {
                    assertThat(row.table()).isEqualTo("texts");
                    assertThat(row.key()).containsExactly("7");
                });
        refused(textsOf(rolledBack).put(7, "blind"), ShapeException.class, "cannot rewrite");

        complete(rolledBack
                .admin()
                .put(
                        "texts",
                        List.of(new TablesAdmin.StoredRow(
                                List.of("7"), Codec.utf8().encode("repaired")))));
        assertThat(await(textsOf(rolledBack).get(7))).isEqualTo("repaired");
        assertThat(await(rolledBack.admin().status()).unreadableRows()).isEmpty();
    }

    @Test
    void aNewShapeMustReadEveryWaitingTimerAndEvent() {
        Queue<String> got = new ConcurrentLinkedQueue<>();
        complete(releaseWithMethods("a", false, got).execute(tx -> {
            tx.after(Duration.ZERO, "id", "unreadable in ab");
            tx.emit("unreadable in ac");
        }));
        for (String shape : List.of("ab", "ac")) {
            assertThatThrownBy(() -> releaseWithMethods(shape, false, got)).isInstanceOf(ShapeException.class);
        }
    }

    @Test
    void anUnfitReleaseCanNeitherStartNorReadNorWrite() {
        complete(release("a").verify());
        Tables unfit = release("b");
        long bytes = group.status().bytes();
        for (Mono<?> use : List.of(
                unfit.verify(),
                textsOf(unfit).get(1),
                textsOf(unfit).put(1, ""),
                textsOf(unfit).watch(1).next(),
                textsOf(unfit).changes().next())) {
            refused(use, ShapeException.class, "b loses a");
        }
        assertThat(group.status().bytes()).isEqualTo(bytes);
    }

    @Test
    void aNewShapeMustReadEveryRowAtItsStart() {
        complete(textsOf(release("a")).put(1, "unreadable in ab"));
        refused(release("ab").verify(), ShapeException.class, "the constructor refuses it");
        complete(release("ac").verify());
    }

    @Test
    void anotherKeyIsRefusedInsteadOfFindingNothing() {
        complete(group.numbers.put(1, 1L));
        refused(
                group.instance(TableSettings.DEFAULTS)
                        .table("numbers", String.class, Long.class)
                        .get("1"),
                ShapeException.class,
                "The key was (key integer), and is now (key string)");
        assertThat(await(group.instance(TableSettings.DEFAULTS)
                        .table("numbers", Long.class, Long.class)
                        .get(1L)))
                .isEqualTo(1);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> group.tables.table("numbers", Long.class, Long.class))
                .withMessageContaining("declared with other types");
    }

    record Visit(String tenant, Instant time) {}

    @Test
    void anExportImportsAgain() {
        Table<Visit, String> visits = group.tables.table("visits", Visit.class, String.class);
        complete(Flux.range(0, 501)
                .flatMap(i -> visits.put(new Visit("a,\"b", Instant.ofEpochSecond(i)), "row " + i))
                .then());
        List<Row<Visit, String>> before = await(visits.list().collectList());
        TablesAdmin withoutClasses = group.instance(TableSettings.DEFAULTS).admin();
        List<TablesAdmin.StoredRow> exported =
                await(withoutClasses.export("visits", List.of()).collectList());
        assertThat(exported.get(1).key()).containsExactly("a,\"b", "1970-01-01T00:00:01Z");
        assertThat(await(
                        withoutClasses.export("visits", exported.get(499).key()).count()))
                .isEqualTo(2);

        assertThat(await(withoutClasses.remove("visits", exported.getFirst().key())))
                .isTrue();
        assertThat(await(withoutClasses.clear("visits"))).isEqualTo(500);
        refused(withoutClasses.put("visits", exported), IllegalArgumentException.class, "declares no table 'visits'");
        complete(group.tables.admin().put("visits", exported));
        assertThat(await(visits.list().collectList())).isEqualTo(before);

        refused(withoutClasses.clear("visit"), IllegalArgumentException.class, "there is no table 'visit'");
        refused(
                withoutClasses.remove("visits", List.of("a")),
                IllegalArgumentException.class,
                "(tenant string, time instant), got 1");
        refused(
                withoutClasses.remove("visits", List.of("a", "noon")),
                IllegalArgumentException.class,
                "'noon' does not fit");
    }
}
