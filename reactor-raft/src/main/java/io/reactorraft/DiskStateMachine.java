package io.reactorraft;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A state machine whose state lies in a store on disk, such as SQLite or RocksDB. The state may be larger than memory. A restart applies
 * only the end of the log, and log compaction writes no copy of the state.
 *
 * <p><b>The store commits only when the node says so.</b> All changes between two calls of {@link #commit} are one open transaction, which
 * {@link #apply} and the queries of {@link RaftNode#read} see. The Raft log makes them durable until then. With each commit the store keeps
 * a <em>note</em> from the node, which says what the state contains.
 *
 * <p>If the store fails in {@link #apply}, throw anything but {@link RaftException.Rejected}. The other replicas do not have that failure,
 * and apply the command.
 *
 * <p>Such a state machine cannot be a {@linkplain RaftNodeBuilder#part part}, and its node can have neither a {@link Discovery} nor a log
 * without fsync. The test kit's {@code DiskStateMachineContract} checks an implementation.
 *
 * <p>Codecs, versions and {@link #awaitedIndex} may be asked for while the store is closed.
 *
 * @param <C> commands
 * @param <R> results
 */
public interface DiskStateMachine<C, R> extends StateMachine<C, R> {
    /**
     * Opens the store as it was at its last commit, or makes a new store if the directory is empty. The node may call this again after
     * {@link #close}, so forget whatever is cached in memory.
     *
     * @param directory exists, lies in the node's data directory, and belongs to this store alone. The node empties it if need be
     * @return the note of the last commit, or nothing if the store was never committed
     * @throws Exception to refuse the start, or to end the node
     */
    Optional<ByteBuffer> open(Path directory) throws Exception;

    /**
     * Makes all changes since the last commit durable, together with this note. After a crash or a loss of power the store has either all
     * of them and this note, or none of them and the note before. Commands and reads wait for this call.
     *
     * @param note replaces the last note. It is valid until this method returns
     * @throws Exception to end the node
     */
    void commit(ByteBuffer note) throws Exception;

    /**
     * Drops all changes since the last commit, and closes the store. Does nothing if the store is not open. The node first cancels every
     * Flux of {@link #snapshot}, and any {@link #restore}. If they work on a scheduler of your own, wait here until that work has ended.
     *
     * @throws Exception to end the node, unless the node is stopping anyway
     */
    void close() throws Exception;

    /**
     * Captures the whole state, for a follower that is far behind or for a backup. The node calls this right after a {@link #commit}, so
     * a read transaction of the store is enough. Begin that transaction before this method returns, and end it when the Flux ends or is
     * cancelled. If anybody calls this method with changes that are not committed, capture them too, or throw.
     */
    @Override
    Flux<ByteBuffer> snapshot();

    /**
     * Fills the store from a snapshot. The store is always new, and a {@link #commit} follows. So this method needs no transaction: it
     * may write as it goes, as long as that commit makes everything durable.
     */
    @Override
    Mono<Void> restore(Flux<ByteBuffer> snapshot);
}
