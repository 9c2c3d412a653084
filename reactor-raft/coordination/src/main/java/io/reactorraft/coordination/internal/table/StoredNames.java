package io.reactorraft.coordination.internal.table;

import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.table.ShapeException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The names of the tables, timers and events that this release declares. A release that adds a name, and omits another under which
 * something is stored, has probably renamed it. A rollback adds no name, so it is never refused. Thread-safe.
 */
final class StoredNames {

    private final Map<Keyspace, Set<String>> declared = new ConcurrentHashMap<>();
    private final Set<String> retired = ConcurrentHashMap.newKeySet();
    private volatile boolean isComplete;

    /** Returns the check for a group that has never had this name. */
    Consumer<RowSnapshot> declare(Keyspace kind, String name) {
        declared.computeIfAbsent(kind, _ -> ConcurrentHashMap.newKeySet()).add(name);
        return rows -> requireNothingLeftBehind(rows.tree(), kind, name);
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

    private void requireNothingLeftBehind(SortedTree tree, Keyspace kind, String added) {
        if (!isComplete) {
            return;
        }
        List<String> omitted = recorded(tree, kind).stream()
                .filter(name -> !isDeclared(kind, name) && !retired.contains(name) && isStored(tree, kind, name))
                .toList();
        if (omitted.isEmpty()) {
            return;
        }
        String first = omitted.getFirst();
        String lines =
                omitted.stream().map(name -> "tables.retire(\"" + name + "\");").collect(Collectors.joining(" "));
        String noun = kind == Keyspace.TIMERS ? "timer" : "event";
        throw new ShapeException(
                kind == Keyspace.ROWS
                        ? "This release adds the table '" + added + "', and does not declare " + omitted
                                + ", whose rows it would leave" + " behind. If it is the same table, keep the name '"
                                + first + "'. If those rows are no longer needed, add: " + lines
                        : "This release adds the " + noun + " '" + added + "', and has no method for the stored " + noun
                                + "s " + omitted + ". If the class was renamed, give it @StoredName(\"" + first
                                + "\"). If they may be dropped, add: " + lines,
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
