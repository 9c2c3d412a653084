package io.reactorraft.testkit.internal.world;

import io.reactorraft.DiskStateMachine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.reactivestreams.Subscription;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * A user's store in a simulated process. The JVM outlives that process, so a crash has to release what the operating system would: it
 * cancels snapshots and restores, and closes the store. That drops all changes since the last commit, as a real crash does.
 *
 * <p><b>Threads.</b> That of the simulation.
 */
public final class KillableStore<C, R> extends ForwardingMachine<C, R> implements DiskStateMachine<C, R> {
    private final DiskStateMachine<C, R> store;
    private final Sinks.Empty<Void> killed = Sinks.empty();
    private final Set<Flux<ByteBuffer>> unread = new LinkedHashSet<>();
    private final AtomicBoolean isKilled = new AtomicBoolean();

    public KillableStore(DiskStateMachine<C, R> store) {
        super(store);
        this.store = store;
    }

    /** The process has died. Its node hears nothing of this. */
    public void kill() {
        if (isKilled.getAndSet(true)) {
            return;
        }
        killed.tryEmitEmpty();
        for (Flux<ByteBuffer> captured : List.copyOf(unread)) {
            captured.doOnSubscribe(Subscription::cancel).subscribe(buffer -> {}, failure -> {});
        }
        try {
            store.close();
        } catch (Exception failed) {
            throw new IllegalStateException("close() fails after a simulated crash: " + failed, failed);
        }
    }

    @Override
    public Optional<ByteBuffer> open(Path directory) throws Exception {
        return store.open(directory);
    }

    @Override
    public void commit(ByteBuffer note) throws Exception {
        store.commit(note);
    }

    @Override
    public void close() throws Exception {
        store.close();
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return captured(store.snapshot());
    }

    @Override
    public Flux<ByteBuffer> snapshot(int version) {
        return captured(store.snapshot(version));
    }

    private Flux<ByteBuffer> captured(Flux<ByteBuffer> snapshot) {
        unread.add(snapshot);
        return untilKilled(snapshot.doOnSubscribe(subscription -> unread.remove(snapshot)));
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        return untilKilled(store.restore(snapshot).flux()).then();
    }

    private <T> Flux<T> untilKilled(Flux<T> work) {
        return work.takeUntilOther(killed.asMono())
                .concatWith(Mono.defer(() -> isKilled.get() ? Mono.never() : Mono.empty()));
    }
}
