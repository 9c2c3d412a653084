/**
 * Turns {@code @LeaderOnly @Scheduled} methods, and the calls of {@code RaftJobs}, into jobs of the coordination.
 * Spring's own timers would lose a firing that is due while no instance leads, and could run a firing twice. So the
 * coordination decides when a job runs, and this package supplies the thread and the work.
 *
 * <p>A <em>firing</em> is one scheduled time. A job is <em>remembered</em> if the group records its firings. The job's
 * owner <em>claims</em> a firing in the log before the run. A <em>turn</em> reserves a thread for that run. A run is
 * <em>broken off</em> if it neither succeeds nor fails, for instance because a shutdown interrupts it.
 *
 * <pre>
 * JobSchedulingProcessor ─▶ RememberedJobs ─┐
 *                                           ├─▶ RunningJobs ─▶ Coordination ─▶ ThreadTurn ─▶ JobWork
 * RaftJobs ───────────────▶ RuntimeJobs ────┘
 * </pre>
 *
 * <p>Begin with {@code SchedulingTakeover}, which installs the processor, and then read from left to right. The package
 * {@code internal.job} of the coordination follows one firing through all its steps.
 *
 * <p>If a method has several {@code @Scheduled} annotations, its jobs are numbered in their order:
 * {@code invoices.send}, {@code invoices.send-2} and so on.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.jobs;

import org.jspecify.annotations.NullMarked;
