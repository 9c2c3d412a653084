/**
 * Holding, losing and draining a leadership. Spring's {@code @LeaderOnly} is built on this package. The package needs
 * no session and no replicated state, so it also serves a group that does not have the coordination's part.
 * Its types are public for the starter, and not for applications.
 *
 * <pre>
 * RaftTerms (the group's leadership) ─┬─▶ Tenure ─▶ HeldLeadership ◀─ calls, handovers, the shutdown
 * Campaign (a named leadership) ──────┘
 * </pre>
 *
 * <p>Read {@code HeldLeadership} first. A <em>stream</em> is a call whose publisher may emit many values, and so may
 * never end. A <em>run</em> is the work for one firing of a job. All timers and threads come from {@code LeaderThreads}, so
 * the simulation of jobs runs this package in virtual time.
 *
 * <p>A {@code Tenure} is the time from gaining a leadership until losing it. It has the Raft term or the fencing token,
 * and cancels publishers at the loss. Before a shutdown or a planned handover, {@code HeldLeadership} rejects new calls
 * and waits for the running calls.
 */
@NullMarked
package io.reactorraft.coordination.internal.leadership;

import org.jspecify.annotations.NullMarked;
