package io.reactorraft.coordination;

import io.reactorraft.coordination.internal.rules.Rules;
import java.time.Instant;

/**
 * One scheduled execution of a job, with its scheduled time and fencing token. The job's work can also read it from
 * Reactor's {@code Context} under the key {@code Firing.class}.
 *
 * @param job the id of the job
 * @param scheduledTime when the firing was due. If several firings were merged, the time of the latest
 * @param fencingToken a number above that of every earlier run, lock and named leadership. Pass it to any system that the job writes to
 * @param attempt the attempt number, which starts at 1 and increases each time an aborted or failed run is retried
 * @param manual whether an operator requested the run. If so, the scheduled time is the time of the request
 */
public record Firing(String job, Instant scheduledTime, long fencingToken, int attempt, boolean manual) {
    /** Creates a firing for tests, with attempt 1 and fencing token 1. */
    public static Firing of(String job, Instant scheduledTime) {
        return new Firing(job, scheduledTime, 1, 1, false);
    }

    /** Returns the name and fencing token of the lock that this run holds, for {@link Transaction#ifHeld}. */
    public Grant grant() {
        return new Grant(Rules.lockOfRun(job), fencingToken);
    }
}
