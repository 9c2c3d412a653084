package io.reactorraft.benchmarks.compare;

import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a system does in one turn.
 *
 * @param callers operations in flight, threads, or subscribers
 */
record Load(String kind, int callers) {
    /** The watchers under a load whose number counts the writes in flight. */
    private static final int CROWD = 1_000;

    private static final Pattern TEXT = Pattern.compile("([a-z]+)-([1-9]\\d{0,3})");

    /** @throws IllegalArgumentException unless the text is like {@code write-64} */
    static Load parse(String text) {
        Matcher match = TEXT.matcher(text);
        if (!match.matches()) {
            throw new IllegalArgumentException("a load is a kind and 1 to 9999 callers, such as write-64; got " + text);
        }
        return new Load(match.group(1), Integer.parseInt(match.group(2)));
    }

    boolean isOnLeader() {
        return Set.of("write", "read", "stream", "replay", "rare", "leaderwatch", "leaderidle")
                .contains(kind);
    }

    boolean countsEvents() {
        return Set.of("events", "sse", "history").contains(kind);
    }

    int watchers() {
        if (kind.endsWith("idle")) {
            return callers;
        }
        return kind.endsWith("watch") ? CROWD : 0;
    }

    /** What the leader does beside the {@link #watchers}. */
    Load writes() {
        return kind.endsWith("idle") ? new Load("rare", 1) : new Load("write", callers);
    }

    int processes() {
        return kind.equals("handover") ? 2 : 1;
    }
}
