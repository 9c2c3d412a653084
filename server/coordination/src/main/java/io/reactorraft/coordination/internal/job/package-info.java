/**
 * Runs the scheduled jobs of this process, so that each firing begins at most once in the whole group. The group's
 * replicated {@code JobMemory} knows no schedules and runs no code. This package works out what is due, and the memory
 * accepts or refuses each decision.
 *
 * <p>These words are used throughout:
 *
 * <ul>
 *   <li>A <em>firing</em> is one scheduled time. A <em>calendar</em>, such as a cron expression, has fixed times. An
 *       <em>interval</em> is a fixed rate or a fixed delay.
 *   <li>The <em>owner</em> of a job is the instance that has the job's leadership and is ready to run the job.
 *   <li>A firing is <em>settled</em> by a <em>claim</em>, which opens a run, or by a <em>pass</em>, which counts the
 *       firing as merged, missed, skipped or unknown.
 *   <li>A <em>retry</em> follows a run that has failed. A <em>repeat</em> follows a run that was <em>broken off</em>,
 *       for instance by the death of its instance.
 *   <li>A <em>turn</em> reserves a thread for a run.
 *   <li>The memory <em>begins anew</em> when claims may have been lost, as after a restore. The group does not know
 *       whether the firings before a job's time {@code since} have run.
 * </ul>
 *
 * <pre>
 * Jobs ─▶ JobRunner ─▶ JobPlan    what is due?
 *             ├──────▶ JobRun     lock, turn, claim, work, outcome
 *             ▼          │
 *          JobLink ◀─────┘
 *             └──────▶ JobCommands ─▶ the log ─▶ JobMemory
 * </pre>
 *
 * <p>Read {@code jobs.proto} first, and then {@code Jobs}, {@code JobRunner}, {@code JobPlan} and {@code JobRun}.
 * {@code JobBalancer} spreads the jobs over the instances. {@code JobPast} and {@code LateOutcomes} deal with lost
 * groups and lost sessions. The page {@code server/docs/internals/jobs.md} follows one firing through all classes.
 */
@NullMarked
package io.reactorraft.coordination.internal.job;

import org.jspecify.annotations.NullMarked;
