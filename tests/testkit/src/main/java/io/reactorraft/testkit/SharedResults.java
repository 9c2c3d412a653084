package io.reactorraft.testkit;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.DiskStateMachine;
import io.reactorraft.RaftException;
import io.reactorraft.StateMachine;
import io.reactorraft.evolution.VersionedCommands;
import io.reactorraft.internal.state.Wrapper;
import io.reactorraft.machine.PureMachine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Lets a group of a {@link TestRaft} work with one state machine, that of the application. The application's node applies each
 * command to it. The other members wait for the result, and answer with the same one where they lead.
 *
 * <p><b>Threads.</b> Each member's own apply thread, which may wait.
 */
final class SharedResults<C, R> {
    private final StateMachine<C, R> machine;
    private final int mirrors;
    private final Map<Long, Result<R>> results = new HashMap<>();
    private boolean closed;
    private boolean isUsed;

    /**
     * What became of one command.
     *
     * @param failure thrown by the state machine; null: it applied the command
     */
    private record Result<R>(@Nullable R value, @Nullable Throwable failure, int readers) {}

    /** Every result is kept until so many mirrors have read it. */
    SharedResults(StateMachine<C, R> machine, int mirrors) {
        this.machine = machine;
        this.mirrors = mirrors;
    }

    /** For the application's node. */
    StateMachine<C, R> original() {
        return machine instanceof DiskStateMachine<C, R> store ? new OnDisk(store) : new Original();
    }

    /** For one other member. */
    StateMachine<C, R> mirror() {
        return new Mirror();
    }

    /** Whether the state machine has been given a command. */
    synchronized boolean isUsed() {
        return isUsed;
    }

    /** Mirrors wait no longer, and reject what is left. The original might accept that, so its node must have stopped. */
    synchronized void close() {
        closed = true;
        notifyAll();
    }

    private synchronized void put(long index, @Nullable R value, @Nullable Throwable failure) {
        isUsed = true;
        results.put(index, new Result<>(value, failure, mirrors));
        notifyAll();
    }

    private synchronized Result<R> take(long index) {
        Result<R> result = results.get(index);
        while (result == null) {
            if (closed) {
                throw new RaftException.Rejected("the test is over");
            }
            try {
                wait();
            } catch (InterruptedException stopped) {
                closed = true;
            }
            result = results.get(index);
        }
        if (result.readers == 1) {
            results.remove(index);
        } else {
            results.put(index, new Result<>(result.value, result.failure, result.readers - 1));
        }
        return result;
    }

    /** What the members tell each other of their program, which is the same for all three. */
    private abstract class SameProgram implements StateMachine<C, R>, Wrapper {
        @Override
        public Codec<C> commandCodec() {
            return machine.commandCodec();
        }

        @Override
        public Codec<R> resultCodec() {
            return machine.resultCodec();
        }

        /** Only one member has a state, so there are no hashes to compare. */
        @Override
        public <T> @Nullable T wrapped(Class<T> optional) {
            return optional == VersionedCommands.class || optional == PureMachine.class
                    ? Wrapper.find(machine, optional)
                    : null;
        }

        @Override
        public boolean sharesState() {
            return true;
        }

        @Override
        public int wantedVersion() {
            return machine.wantedVersion();
        }

        @Override
        public int version() {
            return machine.version();
        }

        @Override
        public boolean needsOneThread() {
            return machine.needsOneThread();
        }
    }

    private class Original extends SameProgram {
        @Override
        public R apply(Committed<C> entry) {
            try {
                R value = machine.apply(entry);
                put(entry.index(), value, null);
                return value;
            } catch (RuntimeException | Error failure) {
                put(entry.index(), null, failure);
                throw failure;
            }
        }

        @Override
        public void timeSetBack(Instant time) {
            machine.timeSetBack(time);
        }

        @Override
        public void begunAnew(int version) {
            machine.begunAnew(version);
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return machine.snapshot();
        }

        @Override
        public Flux<ByteBuffer> snapshot(int version) {
            return machine.snapshot(version);
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            return machine.restore(snapshot);
        }
    }

    /** The node sees that the original keeps its state on disk. */
    private final class OnDisk extends Original implements DiskStateMachine<C, R> {
        private final DiskStateMachine<C, R> store;

        OnDisk(DiskStateMachine<C, R> store) {
            this.store = store;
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
    }

    /** Has no state of its own, and so nothing to put into a snapshot. */
    private final class Mirror extends SameProgram {
        @Override
        @SuppressWarnings("NullAway") // a state machine may answer null
        public R apply(Committed<C> entry) {
            Result<R> result = take(entry.index());
            if (result.failure instanceof RuntimeException failure) {
                throw failure;
            }
            if (result.failure instanceof Error error) {
                throw error;
            }
            return result.value;
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return Flux.empty();
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            return snapshot.then();
        }
    }
}
