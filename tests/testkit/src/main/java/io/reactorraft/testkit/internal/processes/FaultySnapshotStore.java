package io.reactorraft.testkit.internal.processes;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import io.reactorraft.testkit.internal.processes.SimulatedHost.SnapshotFault;
import io.reactorraft.testkit.internal.processes.SimulatedHost.SnapshotStep;
import io.reactorraft.testkit.internal.world.Dice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;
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
    private final Predicate<SnapshotStep> survives;

    /** A failure that the simulation has ordered. */
    static final class Failure extends IOException {
        private static final long serialVersionUID = 1;

        Failure() {
            super("the snapshot store failed (simulated)");
        }
    }

    /** {@code survives} is told each step, and answers whether the process still lives. */
    FaultySnapshotStore(
            InMemoryDisk disk,
            Scheduler thread,
            Dice dice,
            Supplier<SnapshotFault> fault,
            Predicate<SnapshotStep> survives) {
        this.store = new InMemorySnapshotStore(disk, Path.of("simulated"));
        this.survives = survives;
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
        return between(
                SnapshotStep.BEFORE_SAVE, store.save(metadata, content.concatWith(fsync)), SnapshotStep.AFTER_SAVE);
    }

    @Override
    public Mono<Long> marked(SnapshotMetadata snapshot) {
        return between(
                SnapshotStep.BEFORE_OLDER_ARE_DELETED, store.marked(snapshot), SnapshotStep.AFTER_OLDER_ARE_DELETED);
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

    private <T> Mono<T> between(SnapshotStep before, Mono<T> work, SnapshotStep after) {
        return Mono.defer(() -> survives.test(before) ? work : Mono.<T>never())
                .flatMap(done -> survives.test(after) ? Mono.just(done) : Mono.never());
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
