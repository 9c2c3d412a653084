/**
 * The state that the runtime keeps equal on all replicas, beside the state of the application. This package is
 * internal.
 *
 * <p>Each class is a function of the log: the same entries give the same result on every member, today and in later
 * versions. So nothing here reads a clock or leaves anything to chance, and a change of behaviour needs a new version
 * of the rules.
 *
 * <p>Begin with {@code RuntimeState}, which has the time of the log, the rules, the parts and the skipped entries.
 * {@code SharedSettings} has the settings on which all members must agree, and {@code SessionTable} has the outcomes of
 * the sessions' commands. {@code Roster} has the members and their data directories. {@code Effects} records which
 * commands took effect. After a {@code NewerRulesException} the member must be upgraded, and after an
 * {@code OtherStateException} it must be replaced.
 *
 * <h2>Kinds of entries</h2>
 *
 * <ul>
 * <li>{@code COMMAND} goes to the state machine, and with a session only once.
 * <li>{@code PARTS} begins parts of the state, or raises their versions, once all members know them.
 * <li>{@code PART_COMMAND} is a {@code COMMAND} for the state machine of the part that it names.
 * <li>{@code SESSION_OPEN} and {@code SESSION_CLOSE} open and end a session, whose id is the index of the first entry.
 * <li>{@code SETTING} changes settings on which {@code apply} depends, and the version of the rules.
 * <li>{@code TARGET} sets the members that the group is to have.
 * <li>{@code TIME} sets the log's time back.
 * <li>{@code UNDO} makes all replicas skip an entry at which the state machine failed, from the state before that
 *     entry.
 * <li>{@code SKIP} does the same from the state as it is. It is used while a member does not know {@code UNDO}.
 * </ul>
 *
 * <p><b>Settings are entries,</b> because {@code sessionTimeout}, {@code maxSessions} and {@code leaseReads} decide
 * what {@code apply} does. A leader proposes the values of its own configuration. After {@code RaftNode.setLeaseReads},
 * the configurations no longer count for that setting.
 *
 * <p><b>A command of a session stays applied even if its result cannot be encoded.</b> The leader marks such commands
 * once all members know that rule. A retry is told that the result is lost.
 *
 * <p><b>New rules take effect only when all members support them.</b> If a leader used rules that an older member does
 * not know, their states would silently diverge. A member that finds an unsupported version in the log stops applying
 * entries.
 *
 * <p><b>The log's time is set back</b> by a {@code TIME} entry, once it has been more than a minute ahead of most
 * voters' clocks for 30 s, and only if all members support that kind of entry. Each replica then calls
 * {@code StateMachine.timeSetBack}. In a group with a single voter, that voter's clock is the reference.
 */
@NullMarked
package io.reactorraft.replicated;

import org.jspecify.annotations.NullMarked;
