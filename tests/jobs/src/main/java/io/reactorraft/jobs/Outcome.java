package io.reactorraft.jobs;

import io.reactorraft.coordination.JobStatus;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * What an {@link Event} has done to the job, by the runs in the logs.
 *
 * @param pauseMillis from the event's moment to the next run, or the longest time by which a later run was overdue
 * @param lost the firings without a run of their own, merged ones included
 * @param repeated the runs of a firing that had run before
 */
record Outcome(long pauseMillis, long lost, long repeated) {

    /** What the group itself has counted. */
    record Counts(long merged, long brokenOff, long unknown, long otherwiseLost) {
        static final Counts NONE = new Counts(0, 0, 0, 0);

        static Counts of(JobStatus.Counts all) {
            return new Counts(
                    all.merged(), all.brokenOff(), all.unknown(), all.failed() + all.missed() + all.skipped());
        }

        static Counts parse(String text) {
            long[] numbers =
                    Stream.of(text.split(" ", -1)).mapToLong(Long::parseLong).toArray();
            return new Counts(numbers[0], numbers[1], numbers[2], numbers[3]);
        }

        String text() {
            return merged + " " + brokenOff + " " + unknown + " " + otherwiseLost;
        }

        Counts minus(Counts earlier) {
            return new Counts(
                    merged - earlier.merged,
                    brokenOff - earlier.brokenOff,
                    unknown - earlier.unknown,
                    otherwiseLost - earlier.otherwiseLost);
        }
    }

    /**
     * Judges the runs of an event.
     *
     * @param runs all runs so far, in the order in which they began
     * @param before how many of them began before the event
     * @param moment from which the pause counts
     */
    static Outcome of(List<Run> runs, int before, long moment) {
        long pause = 0;
        long due = moment;
        for (Run run : runs) {
            if (run.began() >= moment) {
                pause = Math.max(pause, run.began() - due);
                due = run.began() + Run.PERIOD_MILLIS;
            }
        }
        List<Run> earlier = runs.subList(0, before);
        return new Outcome(pause, gaps(runs) - gaps(earlier), repeats(runs) - repeats(earlier));
    }

    private static long gaps(List<Run> runs) {
        var firings = runs.stream().mapToLong(Run::firing).distinct().summaryStatistics();
        return runs.isEmpty() ? 0 : (firings.getMax() - firings.getMin()) / Run.PERIOD_MILLIS + 1 - firings.getCount();
    }

    private static long repeats(List<Run> runs) {
        return runs.size() - runs.stream().mapToLong(Run::firing).distinct().count();
    }

    String text() {
        return String.format(Locale.ROOT, "%.1f s, %d, %d", pauseMillis / 1e3, lost, repeated);
    }
}
