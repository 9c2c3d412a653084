package io.reactorraft.simulation.tables;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a finished history is strictly serializable, in the order in which its events were first delivered.
 *
 * <p>Each writing function emits its own reads and writes as an event. Events conflict with nothing, so they hide no anomaly. Their order
 * is not trusted: the runs are replayed in that order on a sorted map, and each read, range and count must give what the function saw. So
 * no search is needed, and a wrong order can only make the check fail.
 *
 * <p>The n-th commit has the <em>point</em> 2n. A run that only reads gets the lowest odd point that fits both its reads and the real time.
 * A higher point could only make later calls harder to place, so that choice rejects no correct history.
 */
public final class TableHistory {
    private final NavigableMap<Long, NavigableMap<Integer, String>> valuesByPoint = new TreeMap<>();
    private final Map<String, Commit> commits = new HashMap<>();
    private final Map<String, Integer> pointsOfStreams = new HashMap<>();
    private final Map<String, Long> counts = new TreeMap<>();

    /** The highest point that anybody has observed, by the time at which it rose. */
    private final NavigableMap<Long, Integer> observed = new TreeMap<>(Map.of(Long.MIN_VALUE, 1));

    private record Commit(Run run, int point) {}

    private TableHistory() {}

    /**
     * Returns how often the history has each kind of case.
     *
     * @throws AssertionError at the first violation
     */
    public static Map<String, Long> check(List<Note> notes) {
        List<Note> inOrder = new ArrayList<>(notes);
        inOrder.sort(Comparator.comparingLong(Note::nanos));
        TableHistory history = new TableHistory();
        history.replay(inOrder);
        inOrder.forEach(history::place);
        history.commits.values().forEach(history::requireRealTime);
        String timers = history.read(Step.count(Step.FIRST_TIMER, Step.FIRST_ONCE, 0), Integer.MAX_VALUE, Map.of());
        require(timers.equals("0"), "a timer is lost, and has never run. Their number is ", timers);
        return history.counts;
    }

    private void replay(List<Note> notes) {
        Map<String, String> eventsById = new HashMap<>();
        Run latest = null;
        int delivered = 0;
        for (Note note : notes) {
            require(note.kind() != Note.Kind.WRONG, "", note.text());
            if (note.kind() != Note.Kind.DELIVERED) {
                continue;
            }
            String[] words = note.text().split(" ", 3);
            String earlier = eventsById.putIfAbsent(words[0], note.text());
            if (earlier != null) {
                require(earlier.equals(note.text()), "two events have one id: ", List.of(earlier, note));
                count("repeated event");
                continue;
            }
            Run run = Run.parse(words[2]);
            if (latest == null || delivered == latest.events()) {
                commit(run);
                latest = run;
                delivered = 0;
            }
            require(
                    run.equals(latest) && Integer.parseInt(words[1]) == delivered++,
                    "an event is lost or overtaken before ",
                    note);
        }
        require(latest == null || delivered == latest.events(), "an event is lost of ", latest);
    }

    private void commit(Run run) {
        int point = 2 * (commits.size() + 1);
        require(commits.put(run.call(), new Commit(run, point)) == null, "a call has taken effect twice: ", run);
        String misread = misread(run, point - 1);
        require(misread == null, "not serializable in the order of the events: ", misread);
        for (Step step : run.steps()) {
            if (step.kind() == Step.Kind.PUT) {
                valuesByPoint.computeIfAbsent(step.from(), _ -> new TreeMap<>()).put(point, step.value());
            }
        }
        count(run.call().startsWith(Workload.TIMER) ? "timer" : "commit");
        if (run.number() > 1) {
            count("commit of a later run");
        }
    }

    /** Describes the first read that would give something else at this point, or returns null. */
    private @Nullable String misread(Run run, int point) {
        Map<Long, String> own = new HashMap<>();
        for (Step step : run.steps()) {
            if (step.kind() == Step.Kind.PUT) {
                own.put(step.from(), step.value());
            } else if (!read(step, point, own).equals(step.value())) {
                return step + " should give '" + read(step, point, own) + "' in " + run;
            }
        }
        return null;
    }

    private String read(Step step, int point, Map<Long, String> own) {
        NavigableMap<Long, String> all = new TreeMap<>();
        valuesByPoint.subMap(step.from(), step.until()).forEach((key, values) -> {
            Map.Entry<Integer, String> latest = values.floorEntry(point);
            all.put(key, latest == null ? Step.NONE : latest.getValue());
        });
        all.putAll(own);
        all.values().removeIf(Step.NONE::equals);
        NavigableMap<Long, String> rows = all.subMap(step.from(), true, step.until(), false);
        return step.kind() == Step.Kind.COUNT
                ? Integer.toString(rows.size())
                : Step.textOf((step.kind() == Step.Kind.LAST ? rows.reversed() : rows)
                        .entrySet().stream().limit(step.limit()));
    }

    private void place(Note note) {
        int point = switch (note.kind()) {
            case ANSWERED -> answered(Run.parse(note.text()));
            case SHOWN -> shown(Run.parse(note.text()));
            case DELIVERED -> Objects.requireNonNull(commits.get(note.text().split(" ", 4)[2])).point;
            case FAILED -> {
                require(!commits.containsKey(note.text()), "a failed call has taken effect: ", note.text());
                count("failure");
                yield 0;
            }
            case REACHED -> {
                count(note.text());
                yield 0;
            }
            case UNKNOWN, WRONG -> {
                count(commits.containsKey(note.text()) ? "unknown, and committed" : "unknown, and not committed");
                yield 0;
            }
        };
        if (point > observed.lastEntry().getValue()) {
            observed.put(note.nanos(), point);
        }
    }

    private int answered(Run run) {
        Commit commit = commits.get(run.call());
        if (commit != null) {
            require(commit.run.equals(run), "a caller has got another run than the committed: ", List.of(run, commit));
            return commit.point;
        }
        require(run.events() == 0, "an acknowledged transaction or its event is lost: ", run);
        boolean isRepeated = run.steps().stream()
                .anyMatch(
                        step -> step.from() >= Step.FIRST_ONCE && !step.value().equals(Step.NONE));
        count(isRepeated ? "idempotency key that was known" : "read or exception");
        return lowestPoint(run, observedBefore(run), "a read is stale, or saw a state that never was: ");
    }

    private int shown(Run copy) {
        int from = Math.max(observedBefore(copy), pointsOfStreams.getOrDefault(copy.call(), 0));
        int point = lowestPoint(copy, from, "a stream is stale, or shows a state that never was: ");
        pointsOfStreams.put(copy.call(), point);
        count(copy.number() > 0 ? "state of a resumed stream" : "state of a stream");
        return point;
    }

    private int lowestPoint(Run run, int from, String otherwise) {
        for (int point = from | 1; point <= 2 * commits.size() + 1; point += 2) {
            if (misread(run, point) == null) {
                return point;
            }
        }
        throw new AssertionError(otherwise + misread(run, from));
    }

    private int observedBefore(Run run) {
        return observed.lowerEntry(run.beganNanos()).getValue();
    }

    private void requireRealTime(Commit commit) {
        require(
                commit.point > observedBefore(commit.run),
                "a transaction is ordered before what had ended when it began, or a read is stale: ",
                commit.run);
    }

    private void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    private static void require(boolean holds, String otherwise, @Nullable Object subject) {
        if (!holds) {
            throw new AssertionError(otherwise + subject);
        }
    }
}
