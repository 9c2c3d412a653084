/**
 * Streams of committed commands, and positions in the log. Begin with {@code CommitStreams}. {@code Positions} makes
 * and checks positions. {@code Watches} runs queries after changes, and {@code FollowStream} joins reads and commands.
 *
 * <pre>
 * Applier ─ records ─▶ Effects ─ which entries ─▶ Pieces ─ reads and decodes ─▶ Cursor ─▶ subscriber
 * </pre>
 *
 * <p><b>Threads.</b> Cursors run on the signal thread. The apply thread only wakes them.
 *
 * <p><b>The log does not say what became of a command.</b> So each replica records in {@code Effects}, with one bit for
 * each entry and state machine, whether {@code apply} returned. It also records the few places where the time or the
 * version differs from the entry's own. Snapshots carry that record. Of the entries that the log has lost, it keeps
 * each state machine's last command. So a quiet stream has no gap just because other parts have filled the log.
 *
 * <p><b>A subscriber is a cursor on the log,</b> whether it replays or follows. It always asks for the command at an
 * index, so there is no switch at which a command could be lost. The latest batches are cached, which spares most
 * reads. A node has one read under way for all its streams, and cursors at the same place share the decoded commands.
 * All cursors wait in one line ({@code StreamScheduler}), so that a crowd that replays does not delay the node's other signals.
 *
 * <p><b>A position has a history and an index.</b> Term and index alone would not do, because a restored group uses
 * them again. The first ten digits of the history are a hash of the group's id, its first data directory and its
 * generation. These three stay the same if a host reuses a group's id, or if two survivors are both forced. So the last
 * six digits are from the random mark of the first leader since that beginning. A member that has loaded a snapshot of
 * 0.5 does not know that mark. It writes six zeros, which match any six digits. Users store positions, so none of this
 * may change.
 *
 * <p><b>A skip makes some positions doubtful.</b> An absent member may have applied the skipped entry, and the entries
 * up to the {@code UNDO}. No member can tell where a position comes from. So every member answers {@code UNDONE} for a
 * position between these two entries.
 *
 * <p><b>Limits.</b> The pause between two updates of the watchers stops growing at 1 s, and so does the delay between
 * two reads of {@code follow}. One read of the log takes at most 1,024 entries, and the rest follows in the next read.
 */
@NullMarked
package io.reactorraft.internal.stream;

import org.jspecify.annotations.NullMarked;
