package io.reactorraft.coordination.internal.table;

import static io.reactorraft.coordination.internal.table.TestTables.complete;
import static io.reactorraft.coordination.internal.table.TestTables.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.coordination.table.ShapeException;
import io.reactorraft.coordination.table.StoredName;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.Tx;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** A release that has renamed a table or a class leaves nothing behind unless it says so. */
class StoredNamesTest {

    @AutoClose
    private final TestTables group = new TestTables();

    private final Queue<Object> got = new ConcurrentLinkedQueue<>();

    record Paid(String order) {}

    record Received(String order) {}

    @StoredName("Paid")
    record Renamed(String order) {}

    private static <T> Codec<T> codec(Function<T, String> text, Function<String, T> parse) {
        return new Codec<>() {
            @Override
            public ByteBuffer encode(T value) {
                return Codec.utf8().encode(text.apply(value));
            }

            @Override
            public T decode(ByteBuffer bytes) {
                return parse.apply(Codec.utf8().decode(bytes));
            }
        };
    }

    private Tables withTables(String... names) {
        Tables tables = group.instance(TableSettings.DEFAULTS);
        List.of(names).forEach(name -> tables.table(name, Integer.class, Long.class));
        return tables;
    }

    private Tables withMethods(Class<?> type, Mono<Void> workBegins) {
        TableSettings settings = TableSettings.DEFAULTS
                .withCodec(Paid.class, codec(Paid::order, Paid::new))
                .withCodec(Received.class, codec(Received::order, Received::new))
                .withCodec(Renamed.class, codec(Renamed::order, Renamed::new));
        Tables tables = ((TableSource) group.coordination).tables(settings, new TableHost() {
            @Override
            public Mono<Void> workBegins() {
                return workBegins;
            }
        });
        tables.onTimer(type, (payload, tx) -> got.add(payload));
        tables.onEvent(type, (event, id) -> Mono.fromRunnable(() -> got.add(event)));
        return tables;
    }

    @Test
    void aRenamedTableIsRefusedUntilTheFormerIsRetiredAndARollbackStarts() {
        Tables first = withTables("seats", "empty");
        complete(first.verify()
                .then(first.table("seats", Integer.class, Long.class).put(1, 1L)));

        Tables renamed = withTables("seat");
        Table<Integer, Long> seat = renamed.table("seat", Integer.class, Long.class);
        for (Mono<?> use : List.of(renamed.verify(), seat.get(1), seat.put(1, 1L))) {
            refused(use, ShapeException.class, "add: tables.retire(\"seats\");");
        }
        renamed.retire("seats");
        complete(renamed.verify().then(seat.put(1, 2L)));

        complete(withTables("seats", "empty").verify());
        assertThat(group.status().rows()).containsEntry("seats", 1).containsEntry("seat", 1);
    }

    @Test
    void aWriteBeforeTheStartDoesNotHideARenamedTable() {
        complete(withTables("seats").table("seats", Integer.class, Long.class).put(1, 1L));
        complete(withTables("seat").table("seat", Integer.class, Long.class).put(1, 1L));
        refused(withTables("seat").verify(), ShapeException.class, "[seats]");

        complete(withTables("seat", "seats").verify());
        complete(withTables("seat").verify());
    }

    private void store(Consumer<Tx> function) {
        complete(withMethods(Paid.class, Mono.never()).execute(function));
    }

    @Test
    void aRenamedClassGetsWhatWasStoredUnderItsStoredName() {
        store(tx -> tx.emit(new Paid("event")));
        refused(withMethods(Received.class, Mono.never()).verify(), ShapeException.class, "stored events [Paid]");
        store(tx -> tx.after(Duration.ZERO, "id", new Paid("timer")));
        refused(withMethods(Received.class, Mono.never()).verify(), ShapeException.class, "@StoredName(\"Paid\")");

        complete(withMethods(Renamed.class, Mono.empty()).verify());
        group.awaitStatus(status -> status.timers().size() + status.events().size() == 0);
        assertThat(got).containsOnly(new Renamed("event"), new Renamed("timer"));
    }

    @Test
    void theTimersAndEventsOfARetiredClassAreDropped() {
        store(tx -> {
            tx.emit(new Paid("event"));
            tx.after(Duration.ZERO, "id", new Paid("timer"));
        });
        Sinks.Empty<Void> verified = Sinks.empty();
        Tables next = withMethods(Received.class, verified.asMono());
        next.retire("Paid");
        complete(next.verify().then(next.execute(tx -> tx.emit(new Received("later")))));
        verified.tryEmitEmpty();
        group.awaitStatus(status -> status.timers().size() + status.events().size() == 0);
        assertThat(got).containsOnly(new Received("later"));
    }
}
