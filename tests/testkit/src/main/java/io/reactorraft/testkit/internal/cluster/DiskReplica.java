package io.reactorraft.testkit.internal.cluster;

import io.reactorraft.DiskStateMachine;
import io.reactorraft.testkit.internal.world.ForwardingMachine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A {@link Replica} of a user's state machine on disk. How far the replica is goes into each commit, in front of the node's note. */
final class DiskReplica<C, R> extends ForwardingMachine<C, R> implements DiskStateMachine<C, R> {
    private final Replica<C, R> replica;
    private final DiskStateMachine<C, R> store;

    DiskReplica(Replica<C, R> replica, DiskStateMachine<C, R> store) {
        super(replica);
        this.replica = replica;
        this.store = store;
    }

    @Override
    public Optional<ByteBuffer> open(Path directory) throws Exception {
        Optional<ByteBuffer> kept = store.open(directory).map(ByteBuffer::slice);
        replica.readProgress(kept.orElseGet(() -> ByteBuffer.allocate(Replica.PROGRESS_BYTES)));
        return kept.map(ByteBuffer::slice);
    }

    @Override
    public void commit(ByteBuffer note) throws Exception {
        store.commit(ByteBuffer.allocate(Replica.PROGRESS_BYTES + note.remaining())
                .put(replica.progress())
                .put(note)
                .flip());
    }

    @Override
    public void close() throws Exception {
        store.close();
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return replica.snapshot();
    }

    @Override
    public Flux<ByteBuffer> snapshot(int version) {
        return replica.snapshot(version);
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        return replica.restore(snapshot);
    }
}
