/**
 * Finds a member that decides commands otherwise than its group. The usual causes are a rule that was changed without a new version,
 * and an {@code apply} that is not deterministic.
 *
 * <p>After new commands, the leader appends a <i>check</i>, which says for each entry whether a state machine accepted it. Every member
 * compares the check with its own record, also when it applies its log again, and halts if they differ. Begin with
 * {@code OutcomeChecks}. The leader's {@code CheckWriter} is in the package {@code proposal}.
 *
 * <p>A check is due one second after new commands. On a host, a check that is due travels with the next write, so that
 * both share an fsync and a packet. Without such a write, the check follows about 3 s after its commands. The leader
 * also appends a check before it transfers leadership, and before it stops if it is the only voter of a group with
 * fixed members. A check is encoded as an empty {@code SETTING} entry without a timestamp, so it has no effect on
 * members that do not support checks.
 *
 * <p><b>The log is right, and not the majority,</b> because the leader has answered most callers. So a leader vouches only for commands
 * that came after its own start. Its decisions in a replay may not be those that the clients were told.
 *
 * <p><b>A false halt is worse than a missed difference.</b> So nothing is compared
 *
 * <ul>
 *   <li>for entries whose record is forgotten, or comes from a release that kept none;
 *   <li>while the leader and the member may disagree about which entries are skipped;
 *   <li>for a replay onto an unknown state, in which a state machine may rightly pass over commands that it has applied before;
 *   <li>for commands that a member without a state machine has passed over.
 * </ul>
 *
 * <p>Results are not compared, because equal results need not have equal bytes. For different effects of an accepted command, there are
 * the {@code StateHashes}. They also compare the coordination, with its tables, and the server's store.
 *
 * <p><b>Threads.</b> The apply thread compares, and the loop asks for the next check. A thread that may block computes the hashes of immutable states.
 */
@NullMarked
package io.reactorraft.internal.check;

import org.jspecify.annotations.NullMarked;
