package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.commit.Attempt;
import io.reactorraft.coordination.internal.rows.Keyspace;
import io.reactorraft.coordination.internal.rows.Span;
import io.reactorraft.coordination.internal.rows.Stored;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.table.ShapeException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The names of the tables, timers and events that this release declares. A release that adds a name, and omits another under which
 * something is stored, has probably renamed it. A rollback adds no name, so it is never refused. Thread-safe.
 */
final class StoredNames {

    private final Map<Keyspace, Set<String>> declared = new ConcurrentHashMap<>();
    private final Set<String> retired = ConcurrentHashMap.newKeySet();
    private volatile boolean isComplete;

    /** A name that this release declares. */
    final class Name {
        private final Keyspace kind;
        private final String text;

        private Name(Keyspace kind, String text) {
            this.kind = kind;
            this.text = text;
        }

        /** Throws if this release must not add the name. */
        void requireNothingLeftBehind(RowSnapshot rows) {
            List<String> omitted = isComplete ? omitted(rows.tree(), kind) : List.of();
            if (!omitted.isEmpty()) {
                throw refusal(kind, text, omitted);
            }
        }

        /** A bean may write while others have yet to declare their tables. The name then counts as new until a start has checked it. */
        void noteAdded(Attempt attempt) {
            if (!isComplete && !omitted(attempt.snapshot().tree(), kind).isEmpty()) {
                attempt.put(uncheckedKey(), ByteString.EMPTY);
            }
        }

        void checkIfUnchecked(RowSnapshot rows) {
            if (rows.tree().get(uncheckedKey()) != null) {
                requireNothingLeftBehind(rows);
            }
        }

        void markChecked(Attempt attempt) {
            attempt.remove(uncheckedKey());
        }

        private byte[] uncheckedKey() {
            return Keyspace.SHAPES.key(Keyspace.UNCHECKED.key(kind.key(text)));
        }
    }

    Name declare(Keyspace kind, String name) {
        declared.computeIfAbsent(kind, _ -> ConcurrentHashMap.newKeySet()).add(name);
        return new Name(kind, name);
    }

    void retire(String name) {
        retired.add(name);
    }

    /** Until now, a name that is missing may still be declared. */
    void markComplete() {
        isComplete = true;
    }

    private boolean isDeclared(Keyspace kind, String name) {
        return declared.getOrDefault(kind, Set.of()).contains(name);
    }

    boolean isRetired(Keyspace kind, String name) {
        return retired.contains(name) && !isDeclared(kind, name);
    }

    /** Lists the names that the group has ever had. */
    static List<String> recorded(SortedTree tree, Keyspace kind) {
        return Keyspace.namesUnder(tree, Keyspace.SHAPES.key(kind.all().from()));
    }

    private List<String> omitted(SortedTree tree, Keyspace kind) {
        return recorded(tree, kind).stream()
                .filter(name -> !isDeclared(kind, name) && !retired.contains(name) && isStored(tree, kind, name))
                .toList();
    }

    private static ShapeException refusal(Keyspace kind, String added, List<String> omitted) {
        String first = omitted.getFirst();
        String lines =
                omitted.stream().map(name -> "tables.retire(\"" + name + "\");").collect(Collectors.joining(" "));
        String noun = kind == Keyspace.TIMERS ? "timer" : "event";
        return new ShapeException(
                kind == Keyspace.ROWS
                        ? "This release adds the table '" + added + "', and does not declare " + omitted
                                + ", whose rows it would leave" + " behind. If it is the same table, keep the name '"
                                + first + "'. If those rows are no longer needed, add: " + lines
                        : "This release adds the " + noun + " '" + added + "', and has no method for the stored " + noun
                                + "s " + omitted + ". If the class was renamed, give it @StoredName(\"" + first
                                + "\"). If no instance needs them, so that they may be dropped, add: " + lines,
                null);
    }

    private static boolean isStored(SortedTree tree, Keyspace kind, String name) {
        return kind == Keyspace.EVENTS
                ? kind.all()
                        .in(tree)
                        .ascending()
                        .anyMatch(event ->
                                Stored.message(event.value().value()).getType().equals(name))
                : Span.under(kind.key(name)).firstIn(tree) != null;
    }
}
