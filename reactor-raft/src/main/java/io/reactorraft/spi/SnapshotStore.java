package io.reactorraft.spi;

import io.reactorraft.proto.SnapshotMetadata;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Stores snapshots (Raft paper §7). Snapshots are streamed and are never held in memory as a whole.
 *
 * <p><b>Order.</b> A snapshot is valid only once the log durably contains its <em>mark</em>, a record that the snapshot is complete. The
 * node calls:
 *
 * <pre>
 *   save ▶ {@link LogStore#mark} with what save returned ▶ marked ▶ {@link LogStore#compact} up to what marked returned
 * </pre>
 *
 * <p>A crash between these steps leaves an unmarked or surplus file, which {@link #open} removes. The two newest marked
 * snapshots are kept, so that a corrupt snapshot causes only a longer replay and no data loss.
 *
 * <p><b>Threads.</b> Methods may be called from any thread. Work starts on subscription, and runs and signals on the
 * store's own thread. A content stream that stalls causes an error. Streams beyond the store's concurrency limit wait
 * in a bounded queue.
 *
 * <p><b>Errors.</b> Unlike in the log, a failed write or fsync affects only that snapshot: its file is discarded, and
 * the next snapshot uses a new file. {@link #open} and {@link #latest} fail with a {@link StartRefusedException}.
 */
public interface SnapshotStore {

    /**
     * The maximum size of a buffer that a node saves or sends. A snapshot store that rejects smaller buffers cannot store all snapshots,
     * saved states and backups.
     */
    int MAX_BUFFER_BYTES = 64 << 20;

    /**
     * Opens the snapshot store and removes the snapshots that the log has not recorded as complete. Idempotent for the same directory.
     *
     * @param owner the owner that the log in the same directory returned
     * @param log the open log. Its records identify the valid snapshots, and its first index limits how old they may be
     */
    Mono<Void> open(Path directory, LogStore.Owner owner, LogStore log);

    /**
     * Emits the snapshot to start from, after reading it completely to verify it. This is the newest snapshot that the log has recorded. If
     * that is corrupt or missing, the store reports its name and falls back to the previous snapshot, provided that the log still contains
     * all later entries.
     *
     * @return the snapshot, or empty if the state must be rebuilt from the log alone. Fails with
     *     {@link StartRefusedException.Kind#DAMAGED} if the snapshots and the log are insufficient to rebuild it
     */
    Mono<SnapshotMetadata> latest(String groupId);

    /**
     * Writes the content to a temporary file, syncs it and renames it. Cancellation or an error discards the file.
     *
     * @param metadata the group, index, term and other replicated metadata. If it includes a size and a checksum, as
     *     for a snapshot received from another member, the written content must match them
     * @param content buffers of at most {@link #MAX_BUFFER_BYTES}, which the store reads during {@code onNext} and does
     *     not retain. The Flux may block. A store that rejects the snapshot must subscribe and cancel, so that the
     *     state machine releases the captured state
     * @return the metadata with the size, checksum and id filled in
     */
    Mono<SnapshotMetadata> save(SnapshotMetadata metadata, Flux<ByteBuffer> content);

    /**
     * Reports that the log has durably recorded a snapshot ({@link LogStore#mark}). The snapshot store keeps that snapshot and its
     * predecessor, and removes the older snapshots of the same group.
     *
     * <p>A thin snapshot ({@code thin_format}) only refers to state on disk and needs no fallback, so the store may
     * also remove the full snapshot before it.
     *
     * @return the index up to which the log may be compacted: that of the older retained snapshot, or 0 without one
     */
    Mono<Long> marked(SnapshotMetadata snapshot);

    /** Removes a saved snapshot that the log will never record. Does nothing if it is missing or has been recorded since. */
    Mono<Void> discard(SnapshotMetadata snapshot);

    /**
     * Reads a snapshot's original buffers on demand, and verifies each before emitting it. At the first corruption,
     * fails with an error that names the file and offset. The caller must then discard what it has read, and the
     * snapshot no longer counts as one of the two that are kept.
     */
    Flux<ByteBuffer> load(SnapshotMetadata snapshot);

    /**
     * Durably and atomically saves the initial state of one of the group's state machines. This is the state before any command, from which
     * the log is replayed while there is no snapshot. It replaces any earlier initial state, is not recorded in the log, and is kept until
     * {@link #delete}. A store that does not support initial states does not subscribe to the content.
     *
     * <p>Override this method and {@link #firstState} if a state machine keeps its own files. Otherwise, its commands
     * are applied twice after a restart without a snapshot.
     *
     * @param part the name of the part, or empty for the application's main state machine
     * @param content the buffers, as for {@link #save}. May be empty
     */
    default Mono<Void> saveFirstState(String groupId, String part, Flux<ByteBuffer> content) {
        return Mono.empty();
    }

    /**
     * Emits a state machine's state before any command, as saved by {@link #saveFirstState}, if any. Each subscription to the content reads
     * it again.
     *
     * <p>The manual calls this first state the <em>initial state</em>.
     */
    default Mono<Flux<ByteBuffer>> firstState(String groupId, String part) {
        return Mono.empty();
    }

    /**
     * Removes all snapshots and initial states of a group, if any. Call it after {@link LogStore#delete} has completed. Fails with an
     * {@link IllegalStateException} if the log still records a snapshot of the group.
     *
     * <p>The default does nothing. The log no longer records the group's snapshots, so the next {@link #open} removes them.
     */
    default Mono<Void> delete(String groupId) {
        return Mono.empty();
    }

    /**
     * Measures the disk that holds the given directory, which is the data directory or the directory of a {@code DiskStateMachine}. A node
     * aborts a member's catch-up before that disk is full. Completes empty if the store cannot measure the disk. For a member that receives
     * a snapshot, the node then retains 256 MiB of log or twice the snapshot's size, whichever is larger.
     */
    default Mono<Space> space(Path folder) {
        return Mono.empty();
    }

    /** Emits the total size of a {@code DiskStateMachine}'s files, which may be changing. Empty if unknown. */
    default Mono<Long> sizeOf(Path folder) {
        return Mono.empty();
    }

    /** Closes the snapshot store and fails all running operations. Idempotent. */
    Mono<Void> close();

    /**
     * The space on a disk.
     *
     * @param disk an identifier that is equal for directories on the same disk
     * @param reserveBytes the space that snapshots leave free for the log
     */
    record Space(Object disk, long freeBytes, long totalBytes, long reserveBytes) {}
}
