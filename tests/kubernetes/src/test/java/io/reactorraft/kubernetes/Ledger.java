package io.reactorraft.kubernetes;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * One file to which all pods append a line when a run begins and when it ends. The order of the lines is that of the events. Times are
 * those of {@link System#nanoTime}, which is one clock for all processes on Linux.
 */
final class Ledger {
    static final String START = "start";
    static final String PLAIN_JOB = "plain-job";
    static final String JOB_WITHOUT_MEMORY = "job-without-memory";
    static final String NAMED_JOB = "named-job";
    static final String LOCK = "lock";
    static final List<String> EXCLUSIVE = List.of(PLAIN_JOB, JOB_WITHOUT_MEMORY, NAMED_JOB, LOCK);

    private final List<Line> lines;

    record Line(String what, String pod, long token, boolean ends, long nanos) {

        boolean isOfTheSameGrant(Line other) {
            return pod.equals(other.pod) && token == other.token;
        }
    }

    Ledger(List<Line> lines) {
        this.lines = lines;
    }

    /** With a stream, since an interrupt would close a channel. */
    static void append(Path file, String what, String pod, long token, boolean ends) {
        String line = what + " " + pod + " " + token + " " + ends + " " + System.nanoTime() + "\n";
        try (OutputStream out = new FileOutputStream(file.toFile(), true)) {
            out.write(line.getBytes(StandardCharsets.UTF_8));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    static Ledger read(Path file) {
        try {
            String text = Files.readString(file);
            return new Ledger(text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .map(line -> line.split(" ", -1))
                    .map(words -> new Line(
                            words[0],
                            words[1],
                            Long.parseLong(words[2]),
                            Boolean.parseBoolean(words[3]),
                            Long.parseLong(words[4])))
                    .toList());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Runs that overlap, and tokens that do not rise. The run of a killed process has no end, and overlaps nothing. */
    List<String> violations() {
        List<String> found = new ArrayList<>();
        for (String what : EXCLUSIVE) {
            Line latest = null; // beginning
            for (Line line : of(what)) {
                if (latest != null && !line.isOfTheSameGrant(latest)) {
                    if (line.ends()) {
                        found.add("two holders at once: " + latest + " came before " + line);
                    } else if (line.token() <= latest.token()) {
                        found.add("a token did not rise: " + latest + " came before " + line);
                    }
                }
                latest = line.ends() ? latest : line;
            }
        }
        return found;
    }

    /** The longest time between the last line of one grant and the first line of the next, of those that began since then. */
    Duration longestGap(String what, long sinceNanos) {
        List<Line> runs = of(what);
        long longest = 0;
        for (int i = 1; i < runs.size(); i++) {
            Line next = runs.get(i);
            if (next.nanos() - sinceNanos > 0 && !next.isOfTheSameGrant(runs.get(i - 1))) {
                longest = Math.max(longest, next.nanos() - runs.get(i - 1).nanos());
            }
        }
        return Duration.ofNanos(longest);
    }

    /** When the first run since then began. */
    OptionalLong firstSince(String what, long sinceNanos) {
        return of(what).stream()
                .filter(line -> !line.ends() && line.nanos() - sinceNanos > 0)
                .mapToLong(Line::nanos)
                .findFirst();
    }

    long latest(String what) {
        List<Line> all = of(what);
        return all.get(all.size() - 1).nanos();
    }

    long runs(String what) {
        return of(what).stream().filter(line -> !line.ends()).count();
    }

    private List<Line> of(String what) {
        return lines.stream().filter(line -> line.what().equals(what)).toList();
    }
}
