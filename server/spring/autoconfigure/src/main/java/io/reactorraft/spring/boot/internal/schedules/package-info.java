/**
 * Reads what {@code @Scheduled} and {@code @LeaderOnly} say of a job. {@code JobRegistrar} takes the tasks from Spring,
 * {@code TaskSchedules} reads their times, and {@code JobOptions} reads the rest. Begin with {@code JobRegistrar}.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.schedules;

import org.jspecify.annotations.NullMarked;
