package io.reactorraft.testkit.internal.world;

import io.reactorraft.DiskStateMachine;
import io.reactorraft.StateMachine;
import io.reactorraft.internal.apply.SnapshotDelivery;
import io.reactorraft.internal.apply.SnapshotRestore;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.internal.state.StateMachineUse;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.internal.threads.TaskWorker;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.replicated.RuntimeState;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Calls a state machine in the same way as a node does, using the calling thread as the apply thread. */
public final class StateMachineTrial {
    /** The timeout for restoring a snapshot, which is longer than any state machine in a simulation needs. */
    private static final long PATIENCE_SECONDS = 30;

    private StateMachineTrial() {}

    /**
     * Reserves the state machine for a node, as starting the node does. Fails if it is already reserved under the same
     * node name, or holds the state from such a reservation. When the node terminates, call the returned consumer with
     * whether the node has passed any data to the state machine.
     */
    public static Consumer<Boolean> take(String node, StateMachine<?, ?> machine) {
        return StateMachineUse.by(node, node, machine)::end;
    }

    /**
     * Restores a snapshot, and returns the error that would terminate a node, or null on success. The store of a
     * {@link DiskStateMachine} must be open and new. This method neither commits nor closes it.
     */
    public static @Nullable Throwable restore(StateMachine<?, ?> machine, List<ByteBuffer> snapshot) {
        return restore(machine, snapshot, Math.max(RuntimeState.FIRST_RULES, machine.version()));
    }

    /** {@code writer}: the version of the code that took the snapshot. */
    public static @Nullable Throwable restore(StateMachine<?, ?> machine, List<ByteBuffer> snapshot, int writer) {
        BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
        SnapshotDelivery delivery = new SnapshotDelivery(new SerialQueue(new Caller(tasks)));
        SnapshotMetadata metadata = SnapshotMetadata.newBuilder()
                .setGroup(GroupState.newBuilder().setTakesCommands(true).setStateVersion(writer))
                .build();
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        boolean[] done = {false};
        StateMachine<?, ?> restored = machine instanceof DiskStateMachine ? new OpenStore<>(machine) : machine;
        new ReplicatedState(Machines.of(restored))
                .restore(
                        metadata,
                        Flux.fromIterable(snapshot)
                                .map(ReplicatedState::copy)
                                .publishOn(delivery, SnapshotRestore.BUFFERS_AHEAD),
                        delivery)
                .subscribeOn(delivery)
                .doOnError(failure::set)
                .onErrorComplete()
                .doOnTerminate(() -> tasks.add(() -> done[0] = true))
                .subscribe();
        try {
            while (!done[0]) {
                Runnable next = tasks.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
                if (next == null) {
                    return new IllegalStateException("the Mono that restore() returns never completes");
                }
                next.run();
            }
            return failure.get();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return stopped;
        } finally {
            delivery.dispose();
        }
    }

    /**
     * Wraps a {@link DiskStateMachine} that the caller has opened, so that the runtime treats it as an ordinary one and leaves its files
     * alone.
     */
    private static final class OpenStore<C, R> extends ForwardingMachine<C, R> {
        private final StateMachine<C, R> store;

        OpenStore(StateMachine<C, R> store) {
            super(store);
            this.store = store;
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return Flux.empty(); // the runtime wants a state for rollbacks, which never occur here
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            return store.restore(snapshot);
        }
    }

    /** Keeps tasks until the caller runs them. */
    private record Caller(BlockingQueue<Runnable> tasks) implements Scheduler {
        @Override
        public Disposable schedule(Runnable task) {
            tasks.add(task);
            return Disposables.disposed();
        }

        @Override
        public Worker createWorker() {
            return new TaskWorker(this);
        }
    }
}
