package io.reactorraft.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One file to which all instances append the beginning and the end of each run. */
record Journal(Path file) {
    /** @param firing the scheduled time */
    record Line(boolean isEnd, String job, int place, long firing) {}

    void write(Line line) {
        String text = String.join(
                " ", line.isEnd ? "end" : "begin", line.job, Integer.toString(line.place), line.firing + "\n");
        try {
            Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    List<Line> lines() {
        return Instance.lines(file)
                .map(line -> line.split(" ", -1))
                .map(words -> new Line(
                        words[0].equals("end"), words[1], Integer.parseInt(words[2]), Long.parseLong(words[3])))
                .toList();
    }

    List<Line> of(String job) {
        return lines().stream().filter(line -> line.job.equals(job)).toList();
    }

    Optional<Line> last(String job) {
        return of(job).stream().reduce((earlier, later) -> later);
    }

    /** Waits for a new line of this kind. */
    Line next(String what, Predicate<Line> fits) {
        int before = lines().size();
        Instance.await(what + " in " + file, () -> lines().stream().skip(before).anyMatch(fits));
        return lines().stream().skip(before).filter(fits).findFirst().orElseThrow();
    }

    /** Checks that each run ended before the next began, and that no firing ran twice. Answers the firings that had no run. */
    List<Long> gaps(String job) {
        List<Line> lines = of(job);
        for (int i = 0; i + 1 < lines.size(); i += 2) {
            Line run = lines.get(i);
            assertThat(lines.subList(i, i + 2))
                    .as("a whole run")
                    .containsExactly(
                            new Line(false, job, run.place, run.firing), new Line(true, job, run.place, run.firing));
        }
        List<Long> firings =
                lines.stream().filter(line -> !line.isEnd).map(Line::firing).toList();
        assertThat(firings)
                .as("the firings of %s", job)
                .isNotEmpty()
                .isSorted()
                .doesNotHaveDuplicates()
                .allMatch(time -> time % FiveJobs.PERIOD_MILLIS == 0);
        return Stream.iterate(
                        firings.get(0),
                        time -> time < firings.get(firings.size() - 1),
                        time -> time + FiveJobs.PERIOD_MILLIS)
                .filter(time -> !firings.contains(time))
                .toList();
    }
}
