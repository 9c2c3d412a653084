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

    private static final String PREFIX = "run: ";

    static Stream<Run> of(Instance instance) {
        return instance.said(PREFIX).stream()
                .map(line -> line.split(" ", -1))
                .map(words -> new Run(Long.parseLong(words[0]), Long.parseLong(words[1]), Long.parseLong(words[2])));
    }

    void write() {
        System.out.println(PREFIX + firing + " " + began + " " + token);
    }
}
