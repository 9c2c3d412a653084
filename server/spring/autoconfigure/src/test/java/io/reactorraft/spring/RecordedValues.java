package io.reactorraft.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.reactorraft.Codec;
import io.reactorraft.codec.ExactCodec;
import io.reactorraft.coordination.table.RowCodec;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.OrderedPMap;
import org.pcollections.OrderedPSet;
import org.pcollections.PMap;
import org.pcollections.PSet;
import org.pcollections.PVector;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/**
 * What members of two releases compare during a rollout: the bytes of a map's values and of rows, shapes, and hashes.
 *
 * <p>{@code tests/released/record-json} runs this class on the libraries of a release. Do not change its types or values.
 */
final class RecordedValues {
    record GuestId(UUID value) {}

    record Plain(
            String name,
            BigDecimal price,
            Instant at,
            Date date,
            Optional<String> note,
            Set<DayOfWeek> days,
            @NotStored String cache) {}

    record Zoned(ZonedDateTime at, Map<GuestId, Long> bids) {}

    record Persistent(
            PMap<String, PVector<String>> hashed,
            PSet<Integer> set,
            OrderedPMap<String, Integer> ordered,
            OrderedPSet<String> orderedSet,
            TreePMap<Integer, String> sorted,
            TreePSet<Integer> sortedSet) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes(@JsonSubTypes.Type(value = Cash.class, name = "cash"))
    interface Payment {
        @JsonProperty
        default boolean isSettled() {
            return true;
        }
    }

    record Cash(int cents) implements Payment {}

    record Box<T extends Payment>(T content, List<T> more) {}

    @SuppressWarnings("ArrayRecordComponent") // its shape is recorded
    record Generic(Box<Cash> box, List<? extends Payment> payments, GuestId[] guests, int[][] grid) {
        @JsonMigration
        static void migrate(Map<String, Object> json) {
            json.remove("former");
        }
    }

    private RecordedValues() {}

    static String of(JsonCodecs json) {
        Instant at = Instant.parse("2026-01-02T03:04:05.123Z");
        GuestId ann = new GuestId(new UUID(1, 2));
        return Stream.of(
                        new Plain(
                                "é €",
                                new BigDecimal("19.90"),
                                at,
                                Date.from(at),
                                Optional.of("n"),
                                Set.of(DayOfWeek.MONDAY),
                                "c"),
                        new Zoned(
                                ZonedDateTime.parse("2027-06-01T19:30-07:00[America/Los_Angeles]"),
                                Map.of(ann, 1L << 53)),
                        new Persistent(
                                HashTreePMap.from(
                                        Map.of("ann", TreePVector.from(List.of("b", "a")), "bob", TreePVector.empty())),
                                HashTreePSet.from(List.of(3, -1, 70_000)),
                                OrderedPMap.singleton("z", 1).plus("a", 2),
                                OrderedPSet.from(List.of("z", "a")),
                                TreePMap.singleton(10, "x").plus(9, "y"),
                                TreePSet.from(List.of(10, 9))),
                        new Generic(
                                new Box<>(new Cash(1), List.of()),
                                List.of(new Cash(2)),
                                new GuestId[] {ann},
                                new int[][] {{1}}))
                .map(value -> describe(json, value))
                .collect(Collectors.joining());
    }

    @SuppressWarnings("unchecked") // the codecs are made for the value's class
    private static String describe(JsonCodecs json, Object value) {
        Codec<Object> codec = json.of((Class<Object>) value.getClass());
        ExactCodec<Object> exact = (ExactCodec<Object>) codec;
        RowCodec<Object> rows = (RowCodec<Object>) JsonRows.codecs(json).apply(value.getClass());
        return Stream.of(
                        "value " + UTF_8.decode(codec.encode(value)),
                        "row " + UTF_8.decode(rows.encode(value)),
                        "canonical " + UTF_8.decode(rows.encodeCanonical(value)),
                        "shape " + rows.shape(),
                        "hashes " + exact.hash(value) + " " + exact.hashShape())
                .map(line -> value.getClass().getSimpleName() + " " + line.replace("\n", "\\n") + "\n")
                .collect(Collectors.joining());
    }
}
