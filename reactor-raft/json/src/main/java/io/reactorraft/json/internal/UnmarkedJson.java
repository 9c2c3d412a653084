package io.reactorraft.json.internal;

import io.reactorraft.json.internal.JsonBinding.Surplus;
import io.reactorraft.json.internal.ValueComparison.Difference;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads JSON without a {@link JsonMark}, which does not say whether Jackson 2 or 3 wrote it. They may choose different constructors. The writer
 * has checked that its own choice gives the value back, so the right reading is the one that is written as the stored JSON again.
 *
 * <p><b>Threads.</b> Any.
 *
 * @param jackson2 chooses constructors as Jackson 2 did. Empty if the type leaves no choice
 */
record UnmarkedJson<T>(
        String typeName, JsonReader<T> jackson3, Supplier<Optional<JsonReader<T>>> jackson2, ValueLayouts layouts) {
    private static final long SAME = Long.MAX_VALUE;
    private static final long REORDERED = SAME - 1;

    T read(byte[] json, Surplus surplus) {
        JsonReader<T> other = jackson2.get().orElse(null);
        if (other == null) {
            return jackson3.read(json, surplus);
        }
        T of2;
        try {
            of2 = other.read(json, surplus);
        } catch (JsonFailure _) {
            return jackson3.read(json, surplus);
        }
        T of3;
        try {
            of3 = jackson3.read(json, surplus);
        } catch (JsonFailure _) {
            return of2;
        }
        Difference found = new ValueComparison(layouts, ValueComparison.Rule.MESSAGE).between(of3, of2);
        if (found == null) {
            return of3;
        }
        long fitOf2 = fit(other.binding(), of2, json);
        long fitOf3 = fit(jackson3.binding(), of3, json);
        if (fitOf2 == fitOf3 && fitOf2 >= REORDERED) {
            throw new JsonFailure(
                    typeName + found.path()
                            + " depends on the constructor, and the JSON does not say which one to use. Put"
                            + " @JsonCreator on the one without parameters if Jackson 2 wrote it, and on the other if Jackson 3 did",
                    "",
                    false,
                    null);
        }
        return fitOf2 > fitOf3 ? of2 : of3;
    }

    /** How much of the JSON a reading keeps. Even the right one may reorder a set, or be of a class that has changed since. */
    private long fit(JsonBinding<T> binding, T reading, byte[] json) {
        Object stored;
        Object written;
        try {
            stored = binding.readTree(json);
            written = binding.readTree(binding.write(reading));
        } catch (JsonFailure _) {
            return -1;
        }
        if (Objects.equals(stored, written)) {
            return SAME;
        }
        Map<String, Long> wanted = countLeaves("", stored, new HashMap<>());
        Map<String, Long> kept = countLeaves("", written, new HashMap<>());
        return wanted.equals(kept)
                ? REORDERED
                : wanted.entrySet().stream()
                        .mapToLong(leaf -> Math.min(leaf.getValue(), kept.getOrDefault(leaf.getKey(), 0L)))
                        .sum();
    }

    private static Map<String, Long> countLeaves(String path, @Nullable Object tree, Map<String, Long> counts) {
        switch (tree) {
            case Map<?, ?> map -> map.forEach((name, part) -> countLeaves(path + "." + name, part, counts));
            case List<?> list -> list.forEach(part -> countLeaves(path, part, counts));
            case null, default -> counts.merge(path + "=" + tree, 1L, Long::sum);
        }
        return counts;
    }
}
