package io.reactorraft.coordination;

import io.reactorraft.coordination.internal.rules.Rules;
import java.time.Instant;

/**
 * The firing for which a job runs, with its scheduled time and fencing token. The work also finds it in Reactor's
 * {@code Context}, under the key {@code Firing.class}.
 *
 * @param job the id of the job
 * @param scheduledTime when the firing was due; of several that were merged, the latest
 * @param fencingToken higher than that of every earlier run and grant. Hand it to whatever the job writes to
 * @param attempt 1, and one more for each repeat of a run that was broken off, and for each retry of one that failed
 * @param manual whether an operator asked for the run. Then the scheduled time is that of the request
 */
public record Firing(String job, Instant scheduledTime, long fencingToken, int attempt, boolean manual) {
    /** The first attempt for this time, with the token 1. For tests. */
    public static Firing of(String job, Instant scheduledTime) {
        return new Firing(job, scheduledTime, 1, 1, false);
    }

    /** The grant of the lock that this run holds, for {@link Transaction#ifHeld}. */
    public Grant grant() {
        return new Grant(Rules.lockOfRun(job), fencingToken);
    }
}
