package io.reactorraft.jobs;

import java.util.stream.Stream;

/**
 * A run of the job that fires each second. Its instance writes it into its log. Times are milliseconds of the machine's clock.
 *
 * @param token the fencing token; 0 with ShedLock
 */
record Run(long firing, long began, long token) {
    static final String CRON = "* * * * * *";
    static final long PERIOD_MILLIS = 1_000;

    /** The id of the job that each application has. */
    static final String JOB = "job";

    static Stream<Run> of(Instance instance) {
        return of(instance, JOB);
    }

    static Stream<Run> of(Instance instance, String job) {
        return instance.said(prefix(job)).stream()
                .map(line -> line.split(" ", -1))
                .map(words -> new Run(Long.parseLong(words[0]), Long.parseLong(words[1]), Long.parseLong(words[2])));
    }

    void write(String job) {
        System.out.println(prefix(job) + firing + " " + began + " " + token);
    }

    private static String prefix(String job) {
        return "run of " + job + ": ";
    }
}
