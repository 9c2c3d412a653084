package io.reactorraft;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The snapshots in memory of the test kit, on the disk of a log; a test has them wait or fail, and counts what is asked. */
public final class MemorySnapshots implements SnapshotStore {
    private final MemoryLog log;
    private final List<SnapshotMetadata> saved = new ArrayList<>();
    private InMemorySnapshotStore store = new InMemorySnapshotStore();
    private Mono<Void> opening = Mono.empty();
    private Mono<Void> finding = Mono.empty();
    private Mono<Void> saving = Mono.empty();
    private Mono<Void> savingFirstState = Mono.empty();
    private Mono<Void> loadingFirstState = Mono.empty();
    private Mono<Space> space = Mono.empty();
    private Mono<Long> storeSize = Mono.empty();
    private boolean loadsStuck;
    private boolean keepsFirstStates = true;
    private int tried;
    private int savesCancelled;
    private int loadsCancelled;

    public MemorySnapshots(MemoryLog log) {
        this.log = log;
    }

    /** What an opening waits for, or fails with. */
    void opensAfter(Mono<Void> first) {
        opening = first;
    }

    /** What looking for the latest one waits for, or fails with. */
    public void findsAfter(Mono<Void> first) {
        finding = first;
    }

    /** What every later save waits for, or fails with. */
    public void savesAfter(Mono<Void> first) {
        saving = first;
    }

    /** What saving a first state waits for, or fails with. */
    public void savesFirstStateAfter(Mono<Void> first) {
        savingFirstState = first;
    }

    /** What reading a first state ends with. */
    public void endsFirstStateWith(Mono<Void> last) {
        loadingFirstState = last;
    }

    /** Whoever loads gets the first buffer and waits for the rest. */
    public void stickWhileLoading() {
        loadsStuck = true;
    }

    /** How often one was to be saved. */
    public int tried() {
        return tried;
    }

    public int savesCancelled() {
        return savesCancelled;
    }

    public int loadsCancelled() {
        return loadsCancelled;
    }

    /** Whole ones that lie here, marked or not. */
    public long kept() {
        return saved.stream()
                .map(each -> store.load(each).then(Mono.just(true)).onErrorReturn(false))
                .filter(lies -> Boolean.TRUE.equals(lies.block()))
                .count();
    }

    public int saved() {
        return saved.size();
    }

    /** What lies here is not what was saved any more. */
    public void damageAll() {
        saved.forEach(store::damage);
    }

    /** A store need not support them. */
    public void keepsFirstStates(boolean keeps) {
        keepsFirstStates = keeps;
    }

    @Override
    public Mono<Void> open(Path directory, LogStore.Owner owner, LogStore openLog) {
        store = new InMemorySnapshotStore(log.disk());
        return opening.then(store.open(directory, owner, openLog));
    }

    @Override
    public Mono<SnapshotMetadata> latest(String groupId) {
        return finding.then(store.latest(groupId));
    }

    @Override
    public Mono<SnapshotMetadata> save(SnapshotMetadata metadata, Flux<ByteBuffer> content) {
        return Mono.defer(() -> {
            tried++;
            return saving.doOnCancel(() -> savesCancelled++)
                    .then(store.save(metadata, content))
                    .doOnNext(saved::add);
        });
    }

    @Override
    public Mono<Void> saveFirstState(String groupId, String part, Flux<ByteBuffer> content) {
        return Mono.defer(() ->
                keepsFirstStates ? savingFirstState.then(store.saveFirstState(groupId, part, content)) : Mono.empty());
    }

    @Override
    public Mono<Flux<ByteBuffer>> firstState(String groupId, String part) {
        return store.firstState(groupId, part).map(saved -> saved.concatWith(loadingFirstState.cast(ByteBuffer.class)));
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
        return store.load(snapshot)
                .concatWith(loadsStuck ? Flux.never() : Flux.empty())
                .doOnCancel(() -> loadsCancelled++);
    }

    /** From now on the disk has so many bytes, with the reserve of a real store, and this answers how many are free. */
    public void liesOnDisk(long totalBytes, LongSupplier freeBytes) {
        space = Mono.fromSupplier(() -> new Space("disk", freeBytes.getAsLong(), totalBytes, 128L << 20));
    }

    /** From now on a store of a state machine is said to take so many bytes. */
    public void measuresStoreAs(long bytes) {
        storeSize = Mono.just(bytes);
    }

    @Override
    public Mono<Space> space(Path folder) {
        return space;
    }

    @Override
    public Mono<Long> sizeOf(Path folder) {
        return storeSize;
    }

    @Override
    public Mono<Void> close() {
        return Mono.empty();
    }
}
