package io.reactorraft.simulation.tables;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/** What the {@link Parcels} of all processes have been told. Only one thread may run at a time. */
public final class Register {
    private final boolean sortsAsText;
    private final Set<String> promised = new TreeSet<>();
    private final Set<String> handled = new HashSet<>();
    private final Map<String, String> results = new HashMap<>();

    /** @param sortsAsText false if the table is first recorded beside a member that has version 6 of the rules */
    public Register(boolean sortsAsText) {
        this.sortsAsText = sortsAsText;
    }

    Comparator<UUID> order() {
        return sortsAsText ? Comparator.comparing(UUID::toString) : Comparator.naturalOrder();
    }

    String nameOfOrder() {
        return sortsAsText ? "in the order of their text" : "in the order of version 6";
    }

    void promise(String token) {
        promised.add(token);
    }

    void handle(String token) {
        handled.add(token);
    }

    boolean isHandled(String token) {
        return handled.contains(token);
    }

    /** Returns the acknowledged timers and events that have not reached their method. */
    public Stream<String> unhandled() {
        return promised.stream().filter(token -> !isHandled(token));
    }

    boolean hasResult(String key) {
        return results.containsKey(key);
    }

    String firstResult(String key, String result) {
        return results.computeIfAbsent(key, _ -> result);
    }
}
