package io.reactorraft.coordination;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Something outside the group that is written to under locks, and judges what it sees: no two processes have a name at once, and numbers
 * rise. It accepts no number below the highest that it has seen. A process that stands still, or has just gone on, is excused, since it
 * cannot know what it has lost.
 */
final class Recorder {
    private final Map<String, Long> highest = new HashMap<>();
    private final Map<String, Set<String>> inside = new HashMap<>();
    private final Map<String, Integer> accepted = new HashMap<>();
    private final Set<Long> begun = new HashSet<>();
    private final Set<String> excused = new HashSet<>();
    private final List<String> violations = new ArrayList<>();

    /** Promises that were broken, in words. */
    synchronized List<String> violations() {
        return List.copyOf(violations);
    }

    synchronized void begin(String process, Grant grant) {
        if (!excused.contains(process)) {
            Set<String> others = inside.computeIfAbsent(grant.name(), name -> new TreeSet<>());
            others.removeAll(excused);
            require(others.isEmpty(), () -> process + " got '" + grant.name() + "' while " + others + " had it");
            require(begun.add(grant.fence()), () -> "two grants have the number " + grant.fence());
            long before = highest.getOrDefault(grant.name(), 0L);
            require(
                    grant.fence() > before,
                    () -> process + " got '" + grant.name() + "' with the number " + grant.fence() + " after "
                            + before);
            others.add(process);
        }
        write(process, grant);
    }

    /** Whether the write is accepted. */
    synchronized boolean write(String process, Grant grant) {
        boolean accepts = grant.fence() >= highest.getOrDefault(grant.name(), 0L);
        if (accepts) {
            highest.put(grant.name(), grant.fence());
            accepted.merge(process + " " + grant.name(), 1, Integer::sum);
        }
        require(
                accepts || excused.contains(process),
                () -> process + " is refused under '" + grant.name() + "', though it never stood still");
        return accepts;
    }

    synchronized void end(String process, Grant grant) {
        inside.getOrDefault(grant.name(), new HashSet<>()).remove(process);
    }

    synchronized void standsStill(String process) {
        excused.add(process);
    }

    /** It has looked at its clock since it stood still. */
    synchronized void goesOn(String process) {
        excused.remove(process);
    }

    synchronized void dies(String process) {
        inside.values().forEach(each -> each.remove(process));
    }

    /** The application of the process has failed. */
    synchronized void fails(String process, Throwable why) {
        violations.add(process + " fails: " + why);
    }

    /** How many writes of this process under this name were accepted. */
    synchronized int accepted(String process, String name) {
        return accepted.getOrDefault(process + " " + name, 0);
    }

    private void require(boolean holds, Supplier<String> otherwise) {
        if (!holds) {
            violations.add(otherwise.get());
        }
    }
}
