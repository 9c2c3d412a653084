package io.reactorraft.testkit.internal.replay;

import io.reactorraft.DiskStateMachine;
import io.reactorraft.testkit.internal.world.DataDirectory;
import io.reactorraft.testkit.internal.world.ForwardingMachine;
import io.reactorraft.testkit.internal.world.KillableStore;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.Callable;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Lets a {@link Rehearsal} use a state machine on disk like an ordinary one. It opens, commits and empties the store when a node would. */
final class RehearsedStore<C, R> extends ForwardingMachine<C, R> {
    private final KillableStore<C, R> store;
    private final DataDirectory directory = new DataDirectory();
    private long commits;

    RehearsedStore(DiskStateMachine<C, R> store) {
        super(store);
        this.store = new KillableStore<>(store);
    }

    Optional<ByteBuffer> open() {
        return call(() -> store.open(directory.path()));
    }

    /** Closes the store and opens it again. Returns whether it has the note of the last commit. */
    boolean reopen() {
        close();
        return open().equals(Optional.of(note()));
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        commit();
        return store.snapshot();
    }

    @Override
    public Flux<ByteBuffer> snapshot(int version) {
        commit();
        return store.snapshot(version);
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        close();
        directory.delete();
        open();
        return store.restore(snapshot); // the next snapshot commits
    }

    /** Closes the store, and deletes its files. */
    void end() {
        try {
            store.kill();
        } finally {
            directory.delete();
        }
    }

    private void commit() {
        commits++;
        call(() -> {
            store.commit(note());
            return commits;
        });
    }

    private void close() {
        call(() -> {
            store.close();
            return commits;
        });
    }

    private ByteBuffer note() {
        return ByteBuffer.allocate(Long.BYTES).putLong(0, commits);
    }

    private static <T> T call(Callable<T> ofStore) {
        try {
            return ofStore.call();
        } catch (Exception failed) {
            throw Exceptions.propagate(failed);
        }
    }
}
