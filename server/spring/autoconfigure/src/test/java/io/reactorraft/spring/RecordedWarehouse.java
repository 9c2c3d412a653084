package io.reactorraft.spring;

import io.reactorraft.Committed;
import io.reactorraft.machine.Step;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A state machine with the types that applications commonly have. The text of its state shows every value, and does not depend on JSON.
 *
 * <p>{@code tests/released/record-json} runs this class on the libraries of a release, so recorded data has its types. Do not change them.
 */
final class RecordedWarehouse extends JsonMachine<RecordedWarehouse.Stock, RecordedWarehouse.Command, Integer> {
    enum Unit {
        PIECE,
        KILOGRAM
    }

    record Item(
            UUID id,
            Unit unit,
            BigDecimal price,
            long amount,
            double weight,
            boolean fragile,
            List<String> labels,
            Optional<String> supplier,
            @Nullable String note) {}

    record Times(Instant ordered, LocalDate day, LocalDateTime loaded, OffsetDateTime due, Duration window) {}

    sealed interface Command {}

    record Store(String name, Item item) implements Command {}

    record Ship(Map<String, Integer> amounts, Times times) implements Command {
        Ship {
            amounts = new TreeMap<>(amounts);
        }
    }

    record Count() implements Command {}

    /** The sorted maps make the text of the state the same in every JVM. */
    record Stock(Map<String, Item> items, Map<Unit, Long> totals, List<Command> history, Optional<Instant> counted) {
        Stock {
            items = new TreeMap<>(items);
            totals = new TreeMap<>(totals);
        }
    }

    private static final Stock EMPTY = new Stock(Map.of(), Map.of(), List.of(), Optional.empty());

    RecordedWarehouse() {
        super(EMPTY);
    }

    RecordedWarehouse(JsonCodecs json) {
        super(EMPTY, json);
    }

    @Override
    public Step<Stock, Integer> apply(Stock stock, Committed<Command> entry) {
        Map<String, Item> items = new TreeMap<>(stock.items());
        Map<Unit, Long> totals = new TreeMap<>(stock.totals());
        List<Command> history = new ArrayList<>(stock.history());
        history.add(entry.command());
        if (entry.command() instanceof Store store) {
            items.put(store.name(), store.item());
            totals.merge(store.item().unit(), store.item().amount(), Long::sum);
        }
        Optional<Instant> counted = entry.command() instanceof Count ? Optional.of(entry.time()) : stock.counted();
        return new Step<>(new Stock(items, totals, history, counted), history.size());
    }
}
