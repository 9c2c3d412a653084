/**
 * Keeps out of the log what some member could not store, read or apply, as happens while members run different releases.
 *
 * <p>Begin with {@code MemberSupport}, which checks each proposal, and {@code SettingsAgreement}, which has a leader record in the log
 * what the members support.
 *
 * <p><b>Threads.</b> The loop. Codecs are called on the thread that encodes commands.
 *
 * <p><b>The first command waits for all members.</b> A member without a state machine would skip the command, and later
 * take a snapshot without the command's effect. The group's first entry says whether all first members have a state
 * machine. Otherwise the leader refuses commands until every member says that it has a state machine. Then a
 * {@code SETTING} entry records that fact, and a member without a state machine halts at the next command.
 * See {@code FirstCommandCheck}.
 *
 * <p><b>The log records what each member can read.</b> The leader asks a member for the descriptions of its codecs after each
 * handshake, since every start brings one. A member that is down keeps its last description, and so stays protected. The proposer
 * compares its command with the descriptions that differ from its own, because only its codec can take the command apart. See
 * {@code CodecSurvey} and {@code MemberCodecs}.
 *
 * <p><b>Messages are bounded</b> ({@code Quotes}). A message names at most 16 unreadable parts of a command. It quotes
 * at most 300 characters from a codec, and the rest is cut off.
 */
@NullMarked
package io.reactorraft.internal.rollout;

import org.jspecify.annotations.NullMarked;
