package io.reactorraft.kubernetes;

import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What went wrong, and for how long jobs had no owner. Any thread. */
final class Findings {
    private static final int MAX_SHOWN = 50;

    private final boolean judgesGaps;
    private final Map<String, List<Duration>> gaps = new LinkedHashMap<>();
    private int problems;

    Findings(boolean judgesGaps) {
        this.judgesGaps = judgesGaps;
    }

    static void say(String line) {
        System.out.println(LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS) + " " + line);
    }

    synchronized void problem(String what) {
        if (++problems <= MAX_SHOWN) {
            say("PROBLEM: " + what);
        }
    }

    /** A gap, and its bound; null: it has none. */
    synchronized void gap(String what, Duration gap, @Nullable Duration bound) {
        String name = bound == null ? what : what + " (at most " + bound.toSeconds() + " s)";
        gaps.computeIfAbsent(name, any -> new ArrayList<>()).add(gap);
        String line = name + ": " + seconds(gap) + " s";
        if (bound == null || gap.compareTo(bound) <= 0) {
            say("  " + line);
        } else if (judgesGaps) {
            problem(line);
        } else {
            say("  " + line + ", TOO LONG");
        }
    }

    /** Prints all gaps, and answers whether nothing went wrong. */
    synchronized boolean report() {
        say("Seconds without an owner:");
        gaps.forEach((name, all) -> say("  " + name + ": "
                + all.stream().sorted().map(Findings::seconds).collect(Collectors.joining(" "))));
        say(problems + " problems");
        return problems == 0;
    }

    private static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.1f", time.toMillis() / 1e3);
    }
}
