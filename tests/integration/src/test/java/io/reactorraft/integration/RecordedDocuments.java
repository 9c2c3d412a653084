package io.reactorraft.integration;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/** Compares a recorded answer of a release with the answer of this build, which may have further fields. */
final class RecordedDocuments {
    private RecordedDocuments() {}

    /** Where a released document has something that the present one has not; values count only where asked for. */
    @SuppressWarnings("MixedMutabilityReturnType") // callers only read the result
    static List<String> lost(JsonNode released, JsonNode now, boolean withValues) {
        if (released.isArray()) {
            return IntStream.range(0, withValues ? released.size() : Math.min(1, released.size()))
                    .mapToObj(i -> lost(released.get(i), now.path(i), withValues))
                    .flatMap(List::stream)
                    .toList();
        }
        if (!released.isObject()) {
            boolean same = withValues ? released.equals(now) : !now.isMissingNode();
            return same ? List.of() : List.of(released + " is now " + now);
        }
        List<String> lost = new ArrayList<>();
        for (String name : released.propertyNames()) {
            lost(released.get(name), now.path(name), withValues).forEach(each -> lost.add(name + ": " + each));
        }
        return lost;
    }
}
