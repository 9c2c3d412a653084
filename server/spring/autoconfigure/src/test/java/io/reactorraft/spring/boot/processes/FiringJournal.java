package io.reactorraft.spring.boot.processes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The recorder outside the instances: one file, to which all append. Its order is that of real time, whatever their clocks say. */
record FiringJournal(Path file) {
    static final String UP = "up";
    static final String BEGIN = "begin";
    static final String END = "end";
    static final String BROKEN_OFF = "BROKEN_OFF";

    /** What a method wrote, or an event of the product. {@code first} and {@code last} are scheduled times. */
    record Line(String what, String job, String instance, long first, long last, long token) {
        boolean is(String kind, long time) {
            return what.equals(kind) && first <= time && time <= last;
        }
    }

    void write(Line line) {
        String text =
                "%s %s %s %d %d %d\n".formatted(line.what, line.job, line.instance, line.first, line.last, line.token);
        try {
            Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    List<Line> lines() throws IOException {
        String text = Files.exists(file) ? Files.readString(file) : "";
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(line -> line.split(" ", -1))
                .map(parts -> new Line(
                        parts[0],
                        parts[1],
                        parts[2],
                        Long.parseLong(parts[3]),
                        Long.parseLong(parts[4]),
                        Long.parseLong(parts[5])))
                .toList();
    }

    List<Line> lines(String what) throws IOException {
        return lines().stream().filter(line -> line.what.equals(what)).toList();
    }

    /** Judges the firings of a job from its first run to its last complete one, and counts what became of them. */
    static Map<String, Integer> judge(List<Line> all, String job) {
        List<Line> lines = all.stream().filter(line -> line.job.equals(job)).toList();
        List<Line> begun =
                lines.stream().filter(line -> line.what.equals(BEGIN)).toList();
        assertThat(begun).extracting(Line::last).as("no firing twice").doesNotHaveDuplicates();
        assertThat(begun)
                .as("only the times of the cron expression")
                .allMatch(run -> run.last % CronInstance.PERIOD_MILLIS == 0);
        assertNoOverlap(lines);

        long last = lines.stream()
                .filter(line -> line.what.equals(END))
                .mapToLong(Line::last)
                .max()
                .orElseThrow();
        Map<String, Integer> fates = new TreeMap<>();
        for (long time = begun.get(0).last; time <= last; time += CronInstance.PERIOD_MILLIS) {
            fates.merge(fate(lines, time), 1, Integer::sum);
        }
        return fates;
    }

    private static String fate(List<Line> lines, long time) {
        for (String kind : List.of(BROKEN_OFF, END, "MISSED", "MERGED")) {
            // The event of merged firings may reach up to the time of their run, which needs a fate of its own.
            boolean needsOwn = kind.equals("MERGED") && lines.stream().anyMatch(line -> line.is(BEGIN, time));
            if (!needsOwn && lines.stream().anyMatch(line -> line.is(kind, time))) {
                return kind.equals(END) ? "RAN" : kind;
            }
        }
        throw new AssertionError("nothing is known of the firing at " + time + " of " + lines.get(0).job);
    }

    /** Only a run that is reported as broken off may go on after the next has begun, and then its token is lower. */
    private static void assertNoOverlap(List<Line> lines) {
        List<Line> whole = lines.stream()
                .filter(line -> Set.of(BEGIN, END).contains(line.what))
                .filter(line -> lines.stream().noneMatch(other -> other.is(BROKEN_OFF, line.last)))
                .toList();
        for (int i = 0; i + 1 < whole.size(); i += 2) {
            assertThat(List.of(whole.get(i).what, whole.get(i + 1).what, whole.get(i + 1).token))
                    .as("a run ends before the next begins: %s", whole.subList(i, i + 2))
                    .containsExactly(BEGIN, END, whole.get(i).token);
        }
        Map<Long, Long> tokens = new TreeMap<>();
        lines.stream().filter(line -> line.what.equals(BEGIN)).forEach(run -> tokens.put(run.last, run.token));
        assertThat(List.copyOf(tokens.values()))
                .as("the tokens rise")
                .isSorted()
                .doesNotHaveDuplicates();
    }
}
