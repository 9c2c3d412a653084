package io.reactorraft.testkit;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.testkit.SimulatedHost.SnapshotFault;
import io.reactorraft.testkit.internal.world.Dice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Snapshots in memory that take virtual time to save and to load, and fail on request. One thread. */
final class FaultySnapshotStore implements SnapshotStore {
    private static final long USUAL_MILLIS = 20;
    private static final long SLOW_MILLIS = 2_000;

    private final InMemorySnapshotStore store;
    private final Scheduler thread;
    private final Dice dice;
    private final Supplier<SnapshotFault> fault;

    /** A failure that the simulation has ordered. */
    static final class Failure extends IOException {
        private static final long serialVersionUID = 1;

        Failure() {
            super("the snapshot store failed (simulated)");
        }
    }

    FaultySnapshotStore(InMemoryDisk disk, Scheduler thread, Dice dice, Supplier<SnapshotFault> fault) {
        this.store = new InMemorySnapshotStore(disk);
        this.thread = thread;
        this.dice = dice;
        this.fault = fault;
    }

    @Override
    public Mono<Void> open(Path directory, LogStore.Owner owner, LogStore log) {
        return store.open(directory, owner, log);
    }

    @Override
    public Mono<SnapshotMetadata> latest(String groupId) {
        return aWhile().then(store.latest(groupId));
    }

    @Override
    public Mono<SnapshotMetadata> save(SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        Mono<ByteBuffer> fsync = aWhile().then(failsAt(SnapshotFault.SAVES_FAIL));
        return store.save(metadata, content.concatWith(fsync));
    }

    @Override
    public Mono<Long> marked(SnapshotMetadata snapshot) {
        return store.marked(snapshot);
    }

    @Override
    public Mono<Void> discard(SnapshotMetadata snapshot) {
        return store.discard(snapshot);
    }

    @Override
    public Flux<ByteBuffer> load(SnapshotMetadata snapshot) {
        return store.load(snapshot).concatWith(aWhile().then(failsAt(SnapshotFault.LOADS_FAIL)));
    }

    @Override
    public Mono<Void> saveFirstState(String groupId, String part, Flux<ByteBuffer> content) {
        return store.saveFirstState(groupId, part, content);
    }

    @Override
    public Mono<Flux<ByteBuffer>> firstState(String groupId, String part) {
        return store.firstState(groupId, part);
    }

    @Override
    public Mono<Void> delete(String groupId) {
        return store.delete(groupId);
    }

    @Override
    public Mono<Void> close() {
        return store.close();
    }

    private Mono<Long> aWhile() {
        return Mono.defer(() -> {
            long longest = fault.get() == SnapshotFault.SLOW ? SLOW_MILLIS : USUAL_MILLIS;
            return Mono.delay(Duration.ofMillis(dice.between(1, longest)), thread);
        });
    }

    private Mono<ByteBuffer> failsAt(SnapshotFault which) {
        return Mono.defer(() -> fault.get() == which ? Mono.error(new Failure()) : Mono.empty());
    }
}
