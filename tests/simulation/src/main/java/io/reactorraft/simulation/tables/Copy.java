package io.reactorraft.simulation.tables;

import io.reactorraft.coordination.table.TableChange;
import java.util.Arrays;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The rows that the subscriber of a live stream has, as a browser would keep them. Thread-safe. */
final class Copy {
    private final SortedMap<Long, String> rows = new TreeMap<>();
    private @Nullable String lastId;

    /** Continues where {@link #bookmark} was taken. An empty bookmark has no rows. */
    Copy(String bookmark) {
        String[] words = bookmark.split("[ |]", -1);
        lastId = words[0].isEmpty() ? null : words[0];
        Arrays.stream(words)
                .skip(1)
                .filter(row -> !row.isEmpty())
                .map(row -> row.split("=", 2))
                .forEach(row -> rows.put(Long.valueOf(row[0]), row[1]));
    }

    /** Returns whether the copy must now be a state that the table has had. */
    synchronized boolean apply(TableChange<Long, String> change) {
        switch (change.kind()) {
            case RESET -> rows.clear();
            case PUT -> rows.put(change.key(), change.value());
            case REMOVE -> rows.remove(change.key());
            case SYNCED -> {}
        }
        lastId = change.id() == null ? lastId : change.id();
        return change.id() != null && change.kind() != TableChange.Kind.RESET;
    }

    synchronized @Nullable String lastId() {
        return lastId;
    }

    synchronized String text() {
        return Step.textOf(rows.entrySet().stream());
    }

    synchronized String bookmark() {
        return Objects.requireNonNullElse(lastId, "") + " " + text();
    }
}
