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
 * groups and lost sessions.
 *
 * <h2>Life of a firing</h2>
 *
 * <p>Every instance creates its jobs in the memory, unless they exist ({@code Jobs}). The <i>job queue</i>
 * ({@code JobThread}) is one worker of Reactor's {@code parallel} scheduler. For each firing, these steps follow:
 *
 * <ol>
 * <li>The owner waits on the job queue until a firing is due ({@code JobRunner}, {@code JobPlan}).
 * <li>It acquires the job's lock, which is named {@code ID (run)}, on {@code raft-coordination} ({@code RunLock}).
 * <li>It reserves a thread for the run. In the starter, that is a thread of Spring's scheduler ({@code ThreadTurn}).
 * <li>It checks again which firing is due, and proposes the claim, usually on the reserved thread ({@code JobLink}).
 * <li>Each member validates the claim on the apply thread, and records that the run has started ({@code JobMemory},
 *     {@code JobRules}). If the group uses a database, the claim is stored there before the next step.
 * <li>The run looks up its reserved thread in Reactor's context, and the work runs on that thread.
 * <li>The owner proposes the outcome, on the thread on which the run ends.
 * <li>It releases the job's lock.
 * </ol>
 *
 * <p>Steps 2, 4, 7 and 8 write to the Raft log.
 *
 * <h2>The states of a job</h2>
 *
 * <p>The state is derived from the fields of {@code StoredJob} in {@code jobs.proto}.
 *
 * <ul>
 * <li><i>Waiting:</i> {@code next} is in the future.
 * <li><i>Due:</i> {@code next} has passed, or a manual run is {@code requested}. The owner claims a run.
 * <li><i>Running:</i> a run is {@code open}. It ends when its outcome is recorded, or when its lock is lost.
 * <li><i>Failed:</i> the {@code last} run has failed. The owner retries it, up to the number of {@code retries}.
 * <li><i>Aborted:</i> the {@code last} run has the outcome {@code BROKEN_OFF}. The owner reports it, and repeats it up
 *     to the number of {@code repeats}.
 * <li><i>Paused:</i> {@code paused} is set. The job runs only if a manual run is requested.
 * </ul>
 *
 * <p>A retry or a repeat does not start if it would be more than {@code maxLateness} late. Pausing a job or requesting
 * a manual run cancels the remaining retries. {@code JobPlan.next} shows the order in which an owner decides, with the
 * reason for each decision.
 *
 * <h2>The rules</h2>
 *
 * <ul>
 * <li><b>A claim contains the job's revision, and is rejected if the job has changed since.</b> An accepted claim
 *     advances {@code next}. Otherwise the old and the new owner could both claim and run the same firing.
 * <li><b>A firing can be claimed only after the log's time has reached it.</b> Otherwise an instance with a fast clock
 *     would claim future firings.
 * <li><b>A run holds a lock, and the group ends the run when that lock's session ends.</b> Otherwise the run of a dead
 *     owner would count as running forever.
 * <li><b>The owner reserves a thread before it claims a firing.</b> Otherwise a shutdown would lose a claimed firing
 *     that is still waiting for a thread.
 * <li><b>The owner resends a claim until the group responds.</b> Otherwise a lost response would leave a claimed firing
 *     that never runs.
 * <li><b>If the work is still running after its session has ended, its instance acquires the lock again.</b> Otherwise
 *     further runs would start beside that work.
 * <li><b>The owner reports, repeats or retries the last run before it claims the next firing.</b> Otherwise the next
 *     run would overwrite {@code last}, and the report, repeat or retry would be lost.
 * <li><b>An instance sends a late outcome before it continues with the job.</b> Otherwise the memory would still show a
 *     finished run as aborted, and the owner would repeat that run.
 * <li><b>A firing that is earlier than {@code since} cannot be claimed.</b> After a restore from a backup, the memory
 *     is missing the claims made since the backup, so those firings would run again.
 * <li><b>A process has at most 256 proposals for jobs in flight.</b> Otherwise thousands of due jobs would delay the
 *     heartbeats of the session that holds the jobs' locks, and that session could expire.
 * </ul>
 *
 * <h2>When the job or the group changes</h2>
 *
 * <ul>
 * <li>If no instance has a job any more, the group deletes the job after 7 days. If a new group has taken over from the
 *     database meanwhile, this may happen up to a day sooner.
 * <li>If a cron expression changes, the next firing is calculated from the current time. If a firing of the old
 *     schedule is already due, the calculation starts from that firing instead.
 * <li>After a restore or a forced new cluster, the memory may be missing runs that had already started. Firings up to
 *     10 s after the start of the new group are therefore reported as unknown. The 10 s allow for clock skew.
 * <li>A new group that starts empty neither runs nor reports firings from before its instances started. However, an
 *     instance that has survived the old group may still know a job's schedule ({@code JobPast}). That instance reports
 *     the firings as unknown, as after a restore.
 * </ul>
 *
 * <p>With DNS discovery, a firing may become due while the instances wait for a new group. The new group normally
 * reports this firing as unknown. In two cases it runs the missed firing instead, if the firing is at most
 * {@code maxLateness} late:
 *
 * <ul>
 * <li>No group can have run the firing. This is certain if, from 10 s before the firing onward, all instances listed in
 *     DNS reported that they had no group.
 * <li>The job allows {@code repeats}. The firing, or a run that was in progress when the old group was lost, may then
 *     run a second time. The second run is also numbered as attempt 1.
 * </ul>
 *
 * <p>The new group accepts no claim for a firing from before its memory started. So it records the start of the memory
 * as the time of such a missed firing, and the Actuator endpoint shows that time. The {@code Firing} that the run
 * receives still has the original cron time, which the owner recalculates from the schedule
 * ({@code JobPlan.asScheduled}).
 */
@NullMarked
package io.reactorraft.coordination.internal.job;

import org.jspecify.annotations.NullMarked;
