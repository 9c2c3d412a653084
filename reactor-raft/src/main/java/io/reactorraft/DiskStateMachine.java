package io.reactorraft;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A state machine that keeps its state in a store on disk, such as SQLite or RocksDB. The state may be larger than
 * memory. A restart replays only the end of the log, and log compaction does not copy the state.
 *
 * <p><b>The store must commit only when the node calls {@link #commit}.</b> All changes between two commits form one
 * open transaction, which {@link #apply} and the queries of {@link RaftNode#read} see. Until the commit, the Raft log
 * keeps these changes durable. With each commit, the store saves a <em>note</em>: opaque bytes in which the node
 * records what has been applied.
 *
 * <p>If the store fails during {@link #apply}, throw any exception except {@link RaftException.Rejected}, because the
 * other replicas do not see the failure and will apply the command.
 *
 * <p>This kind of state machine cannot be a {@linkplain RaftNodeBuilder#part part}, and its node cannot use a
 * {@link Discovery} or a log without fsync. Test your implementation with the test kit's
 * {@code DiskStateMachineContract}.
 *
 * <p>The node may call the codec methods and the version methods while the store is closed.
 *
 * <p>Because of the store, the node may refuse to start with these kinds of {@code StartRefusedException}:
 *
 * <ul>
 *   <li>{@code DAMAGED}: the store is missing or outdated, and the latest snapshot does not contain the state. Or the
 *       store is ahead of the Raft log, or its note is corrupt.
 *   <li>{@code FOREIGN}: the store belongs to another member or group.
 *   <li>{@code NEWER}: a newer release wrote the note, so run that release.
 *   <li>{@code STATE_MACHINE}: {@link #open} failed, or an ordinary state machine was started on a directory whose
 *       latest snapshot does not contain the state.
 * </ul>
 *
 * @param <C> the type of the commands
 * @param <R> the type of the results
 */
public interface DiskStateMachine<C, R> extends StateMachine<C, R> {
    /**
     * Opens the state machine's on-disk store as of the last {@link #commit}, or creates a new store if the directory is empty. The node
     * may call this method again after {@link #close}, so discard anything that is cached in memory.
     *
     * <p>The node closes and reopens the store to undo uncommitted commands.
     *
     * @param directory the store's own directory, which exists inside the data directory. The node may empty it
     * @return the bytes that the node passed to the last {@link #commit}, or empty if the store was never committed
     * @throws Exception to fail the node's start, or to terminate a running node
     */
    Optional<ByteBuffer> open(Path directory) throws Exception;

    /**
     * Commits the open transaction of the on-disk store together with the note, in which the node records what has been applied. After a
     * crash or a power loss, the store must contain either all of the changes and this note, or none of them and the previous note.
     * Commands and reads wait during this call.
     *
     * <p>The note contains the node's position in the log, its sessions, and the state of its parts. The node commits
     * each time it has applied 1 MiB of log entries, or the size of the note if that is more. It also commits at the
     * first start, before a snapshot or backup, after a restore, and during a graceful shutdown.
     *
     * @param note replaces the previous note. The buffer is valid until this method returns
     * @throws Exception to terminate the node
     */
    void commit(ByteBuffer note) throws Exception;

    /**
     * Rolls back all changes since the last {@link #commit} and closes the on-disk store. Does nothing if the store is not open. The node
     * first cancels any running {@link #snapshot} or {@link #restore}. If those run on your own scheduler, wait here until they have
     * finished.
     *
     * <p>Spring calls this method again after the node has called it.
     *
     * @throws Exception to terminate the node, unless it is already stopping
     */
    void close() throws Exception;

    /**
     * Captures the whole state, for a backup or for a follower that is far behind. The node calls this directly after {@link #commit} has
     * committed the on-disk store, so a read transaction on that store sees every applied command. Start the transaction before returning,
     * and end it when the Flux terminates or is cancelled. If other code calls this while the store has uncommitted changes, either include
     * them or throw.
     *
     * <p>The transaction may stay open for hours while commands and commits continue, so read data only as the
     * subscriber requests it.
     */
    @Override
    Flux<ByteBuffer> snapshot();

    /**
     * Fills the on-disk store from a snapshot. The store is always new, and a {@link #commit} follows. This method therefore needs no
     * transaction and may write incrementally, provided that the commit makes everything durable.
     */
    @Override
    Mono<Void> restore(Flux<ByteBuffer> snapshot);
}
