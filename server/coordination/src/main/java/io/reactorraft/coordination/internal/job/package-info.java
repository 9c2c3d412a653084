/**
 * Runs the jobs of this process, and decides on the {@code JobThread}. Begin with {@code Jobs}. A {@code JobRunner} asks its
 * {@code JobPlan} what is due, and starts a {@code JobRun}. {@code JobBalancer} spreads the jobs over the instances.
 */
@NullMarked
package io.reactorraft.coordination.internal.job;

import org.jspecify.annotations.NullMarked;
