package io.reactorraft.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.codec.ExactCodec;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Members that have the same state get the same hash, whatever their history is. */
class ValueHashTest {
    record Lot(
            String name,
            Set<String> watchers,
            Map<String, Long> bids,
            List<Integer> steps,
            @NotStored String cache) {}

    private static final Lot LOT = new Lot("vase", Set.of("a", "b"), Map.of("a", 1L, "b", 2L), List.of(1, 2), "");

    private static <T> ExactCodec<T> codec(JsonCodecs json, Class<T> type) {
        return (ExactCodec<T>) json.of(type);
    }

    private static long hash(Lot lot) {
        return codec(new Jackson3Codecs(), Lot.class).hash(lot);
    }

    @Test
    void theOrderOfSetsAndMapsAndWhatIsNotStoredDoNotCount() {
        Lot same = new Lot(
                "vase",
                new LinkedHashSet<>(List.of("b", "a")),
                new TreeMap<>(LOT.bids()).descendingMap(),
                new ArrayList<>(LOT.steps()),
                "cached");

        assertThat(hash(same)).isEqualTo(hash(LOT));
    }

    @Test
    void eachChangeOfAValueCounts() {
        Stream<Lot> all = Stream.of(
                LOT,
                new Lot("vasE", LOT.watchers(), LOT.bids(), LOT.steps(), ""),
                new Lot("vase", Set.of("a"), LOT.bids(), LOT.steps(), ""),
                new Lot("vase", LOT.watchers(), Map.of("a", 2L, "b", 1L), LOT.steps(), ""),
                new Lot("vase", LOT.watchers(), Map.of("a", 1L, "b", 2L, "c", 0L), LOT.steps(), ""),
                new Lot("vase", LOT.watchers(), LOT.bids(), List.of(2, 1), ""),
                new Lot("vase", LOT.watchers(), LOT.bids(), List.of(0, 1, 2), ""));

        assertThat(all.map(ValueHashTest::hash)).doesNotHaveDuplicates();
    }

    @SuppressWarnings("ArrayRecordComponent") // an array has only an identity hash
    record Leaves(
            UUID id, Instant at, DayOfWeek day, BigDecimal price, Locale locale, int[] counts, Optional<String> note) {}

    /** An identity hash would differ in each run. Members of two releases compare this number, so a change needs a new shape. */
    @Test
    void theHashIsTheSameInEachProcess() {
        Leaves leaves = new Leaves(
                new UUID(1, 2),
                Instant.EPOCH,
                DayOfWeek.MONDAY,
                new BigDecimal("12.50"),
                Locale.GERMANY,
                new int[] {1},
                Optional.of("n"));

        assertThat(codec(new Jackson3Codecs(), Leaves.class).hash(leaves)).isEqualTo(-7168482783861685520L);
    }

    @Test
    void theShapeTellsOtherClassesApart() {
        assertThat(codec(new Jackson3Codecs(), Lot.class).hashShape())
                .isEqualTo(codec(new Jackson3Codecs(), Lot.class).hashShape())
                .isNotEqualTo(codec(new Jackson3Codecs(), Leaves.class).hashShape());
    }
}
