/**
 * Hands jobs to the coordination, so that the group remembers them.
 *
 * <p>{@code SchedulingTakeover} puts {@code JobSchedulingProcessor} in the place of Spring's processor. {@code RememberedJobs} and
 * {@code RuntimeJobs} schedule through {@code RunningJobs}. For each firing, a {@code ThreadTurn} takes a thread, waits for the
 * claim, and calls the method.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.jobs;

import org.jspecify.annotations.NullMarked;
