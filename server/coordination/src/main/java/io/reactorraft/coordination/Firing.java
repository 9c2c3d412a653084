package io.reactorraft.coordination;

import java.time.Instant;

/**
 * What a run of a job is for. The work also finds it in Reactor's {@code Context}, under the key {@code Firing.class}.
 *
 * @param job the id of the job
 * @param scheduledTime when the firing was due; of several that were merged, the latest
 * @param fencingToken higher than that of every earlier run and grant. Hand it to whatever the job writes to
 * @param attempt 1, and one more for each repeat of a run that was broken off
 * @param manual whether an operator asked for the run. Then the scheduled time is that of the request
 */
public record Firing(String job, Instant scheduledTime, long fencingToken, int attempt, boolean manual) {}
