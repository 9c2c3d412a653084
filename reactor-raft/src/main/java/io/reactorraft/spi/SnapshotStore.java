package io.reactorraft.spi;

import io.reactorraft.proto.SnapshotMetadata;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Stores snapshots (§7). A snapshot is streamed in and out, and is never held in memory as a whole.
 *
 * <p><b>Order.</b> A snapshot counts once its mark in the log is durable, and not before:
 *
 * <pre>
 *   save ▶ {@link LogStore#mark} with what save returned ▶ marked ▶ {@link LogStore#compact} up to what marked returned
 * </pre>
 *
 * A crash between any two leaves a file without a mark, which {@link #open} removes, or one file too many, which it removes
 * too. The newest two marked are kept, so that a damaged one costs a longer replay and not the state.
 *
 * <p><b>Threads.</b> Callable from any. Work begins with the subscription, is done on the store's own thread, and is
 * signalled there. A content that stands still is an error. If more streams are asked for than the store takes at a time, they wait
 * for their turn. How many may wait is bounded.
 *
 * <p><b>Errors.</b> Other than with a log, a failed write or sync ends that snapshot alone: its file is discarded, and the
 * next one is another file. {@link #open} and {@link #latest} refuse with a {@link StartRefusedException}.
 */
public interface SnapshotStore {

    /**
     * The largest buffer that a node saves or sends. A store may refuse buffers above 16 MiB, as releases up to 0.6 do, but then it cannot
     * begin a group with every saved state or backup.
     */
    int MAX_BUFFER_BYTES = 64 << 20;

    /**
     * Opens the store and removes what no mark names. Idempotent for one directory.
     *
     * @param owner as the log in the same directory answered
     * @param log open; its marks say which snapshots count, and its first index how far back one may lie
     */
    Mono<Void> open(Path directory, LogStore.Owner owner, LogStore log);

    /**
     * The snapshot to start from: the marked one; where that is damaged or missing, which is said by name, the one before,
     * if the log still holds all entries after it. What is answered was read to its end.
     *
     * @return empty where the state is to be made from the log alone; a {@link StartRefusedException.Kind#DAMAGED} refusal
     *     where neither a snapshot nor the log has what is needed
     */
    Mono<SnapshotMetadata> latest(String groupId);

    /**
     * Writes the content to a temporary file, syncs and renames it. Cancelling, or an error of the content, discards it.
     *
     * @param metadata group, index, term and all that replicas hold equal; where it names size and checksum, as that of a
     *     snapshot received from another member does, what was written must agree with them
     * @param content its buffers are read while they are being handed over and not kept, at most {@link #MAX_BUFFER_BYTES} each. It may block. A store that
     *     refuses the snapshot subscribes to the content and cancels, so that the state machine releases what it has captured
     * @return the metadata with size, checksum and id filled in
     */
    Mono<SnapshotMetadata> save(SnapshotMetadata metadata, Flux<ByteBuffer> content);

    /**
     * The mark of this snapshot is durable: keeps it and the one before, and removes older ones of its group.
     *
     * <p>A thin snapshot ({@code thin_format}) needs none to fall back on, so a store may also remove a full one before it.
     *
     * @return up to where the log may be compacted: the index of the older one kept; 0 where there is none
     */
    Mono<Long> marked(SnapshotMetadata snapshot);

    /**
     * Removes a snapshot that was saved and is never going to be marked. One that was marked meanwhile stays, and one that is
     * not here is no error.
     */
    Mono<Void> discard(SnapshotMetadata snapshot);

    /**
     * Reads a snapshot's buffers as they were emitted, each verified before it is shown; {@code request(n)} paces the
     * reading. Ends with an error, naming file and offset, at the first damage; what was read so far is then void,
     * and the snapshot does not count as one of the two that are kept.
     */
    Flux<ByteBuffer> load(SnapshotMetadata snapshot);

    /**
     * Saves, durably and as a whole, the state that a state machine of the group begins with. It replaces an earlier one, needs no mark,
     * and stays until {@link #delete}. A store that keeps no first states does not subscribe to the content.
     *
     * @param part the name of the part; empty for the application's own state machine
     * @param content as for {@link #save}. It may be empty
     */
    default Mono<Void> saveFirstState(String groupId, String part, Flux<ByteBuffer> content) {
        return Mono.empty();
    }

    /** What {@link #saveFirstState} has saved, which each subscriber reads anew, as with {@link #load}. Empty if nothing was saved. */
    default Mono<Flux<ByteBuffer>> firstState(String groupId, String part) {
        return Mono.empty();
    }

    /**
     * Removes all snapshots and first states of a group, after {@link LogStore#delete} has completed. A group without any is no error.
     * Signals an {@link IllegalStateException} if the log still has a mark of the group.
     *
     * <p>The default does nothing: no mark names the group's snapshots any more, so the next {@link #open} removes them.
     */
    default Mono<Void> delete(String groupId) {
        return Mono.empty();
    }

    /**
     * Measures the disk that holds this folder, which is the data directory or the store of a {@code DiskStateMachine}. A node gives a
     * catch-up up before that disk is full. Empty if the store cannot tell: a node then keeps 256 MiB of log for a member
     * that gets a snapshot, or twice that snapshot if that is more.
     */
    default Mono<Space> space(Path folder) {
        return Mono.empty();
    }

    /** Adds up the files in the store of a {@code DiskStateMachine}, which may change meanwhile. Empty if the store cannot tell. */
    default Mono<Long> sizeOf(Path folder) {
        return Mono.empty();
    }

    /** Ends what runs, with an error for those who wait for it. Idempotent. */
    Mono<Void> close();

    /**
     * The room on a disk.
     *
     * @param disk equal for two folders if they take their room from the same disk
     * @param reserveBytes what snapshots leave free for the log
     */
    record Space(Object disk, long freeBytes, long totalBytes, long reserveBytes) {}
}
