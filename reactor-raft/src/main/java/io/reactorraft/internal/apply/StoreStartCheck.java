package io.reactorraft.internal.apply;

import io.reactorraft.core.LogView;
import io.reactorraft.internal.state.Note;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.StartRefusedException.Kind;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Decides at a start whether the store of a {@code DiskStateMachine} fits the log.
 *
 * <pre>
 *   the note is                                       the node
 *   at or after the log's mark, and in the log        goes on from the note
 *   missing or older, and the mark is not thin        fills a new store from the snapshot, or from the whole log
 *   missing or older, and the mark is thin            refuses: nothing else has the state
 *   of another directory or group, or not in the log  refuses
 * </pre>
 *
 * @param directory of the store
 */
record StoreStartCheck(LogStore log, String groupId, Path directory) {

    /**
     * Whether the node can go on from the note.
     *
     * @param note null if there is no store, or it has no note
     * @throws StartRefusedException if the store must not be replaced either
     */
    boolean fits(@Nullable Note note, LogStore.Owner owner) {
        SnapshotMetadata mark = log.snapshotMark(groupId);
        if (note != null) {
            requireOwn(note, owner);
            if (note.snapshot().getIndex() >= mark.getIndex()) {
                requireInLog(note.snapshot());
                return true;
            }
        }
        if (Note.isThin(mark)) {
            String what = note == null
                    ? "is missing, or has no note"
                    : "ends at index " + note.snapshot().getIndex();
            throw refusal(
                    Kind.DAMAGED,
                    what + ", but the log counts on it for all entries up to " + mark.getIndex()
                            + ": put back the store that belongs to this log, or replace this member");
        }
        return false;
    }

    private void requireOwn(Note note, LogStore.Owner owner) {
        String advice = ": put back the files that belong together, or move the store away";
        if (!note.body().getDataId().equals(owner.dataId())) {
            throw refusal(Kind.FOREIGN, "was made with another data directory" + advice);
        }
        if (!note.snapshot().getGroupId().equals(groupId)) {
            throw refusal(
                    Kind.FOREIGN, "belongs to the group '" + note.snapshot().getGroupId() + "'" + advice);
        }
    }

    /** An entry is applied only once it is durable in this log, and a committed entry is never replaced. */
    private void requireInLog(SnapshotMetadata noted) {
        LogView view = log.view(groupId);
        String advice = ": put back the files that belong together, or replace this member";
        if (noted.getIndex() > view.lastIndex()) {
            throw refusal(
                    Kind.DAMAGED,
                    "has the entries up to " + noted.getIndex() + ", but the log ends at " + view.lastIndex() + advice);
        }
        long term = view.term(noted.getIndex());
        if (term != noted.getTerm()) {
            throw refusal(
                    Kind.DAMAGED,
                    "ends with the entry " + noted.getIndex() + " of term " + noted.getTerm()
                            + ", but the log has that entry of term " + term + advice);
        }
    }

    private StartRefusedException refusal(Kind kind, String what) {
        return new StartRefusedException(kind, "the store in " + directory + " " + what);
    }

    /** Refuses a thin mark for a node without a {@code DiskStateMachine}. */
    void requireFullMark() {
        if (Note.isThin(log.snapshotMark(groupId))) {
            throw refusal(
                    Kind.STATE_MACHINE,
                    "has the state, and this node has no DiskStateMachine to open it. To change over, start with the"
                            + " DiskStateMachine, call snapshot() on this member, and then stop it");
        }
    }

    /** Refuses the snapshot that stands in for a damaged one, if it is thin. */
    void requireFull(SnapshotMetadata older) {
        if (Note.isThin(older)) {
            throw new StartRefusedException(
                    Kind.DAMAGED,
                    "the snapshot at index " + log.snapshotMark(groupId).getIndex() + " is damaged, and the one before"
                            + " it does not have the state: replace this member, or restore its files");
        }
    }
}
