package io.reactorraft.simulation.deployment;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.StateMachine;
import io.reactorraft.evolution.HashedState;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The user's state machine: a list of commands. A restore takes a while, and leaves no usable state if it is cut short. */
final class Ledger implements StateMachine<Long, Long>, HashedState {
    static final String REJECTION = "this state rejects the command";

    private final String owner;
    private final Writes writes;
    private final SimulatedProcess process;
    private final LongSupplier restoreNanos;
    private @Nullable Line state;
    private boolean isCanary;

    Ledger(String owner, Writes writes, SimulatedProcess process, LongSupplier restoreNanos) {
        this.owner = owner;
        this.writes = writes;
        this.process = process;
        this.restoreNanos = restoreNanos;
        this.state = writes.line(0);
    }

    /** This process has the code that decides {@linkplain Writes#disputedCommand disputed commands} otherwise. */
    void beCanary() {
        isCanary = true;
    }

    @Override
    public long stateHash(int version) {
        return whole("a hash").number();
    }

    /** Null while the state is half restored. */
    @Nullable
    Line state() {
        return state;
    }

    /** The state, which must be whole for this purpose. */
    Line whole(String purpose) {
        return state == null ? writes.usesHalfRestored(owner, purpose) : state;
    }

    @Override
    public Codec<Long> commandCodec() {
        return Codec.int64();
    }

    @Override
    public Codec<Long> resultCodec() {
        return Codec.int64();
    }

    @Override
    public Long apply(Committed<Long> entry) {
        if (writes.isRejected(entry.command(), whole("a command"), isCanary)) {
            throw new RaftException.Rejected(REJECTION);
        }
        Line next = writes.applies(owner, whole("a command"), entry);
        state = next;
        return (long) next.number();
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return Flux.just(Codec.int64().encode((long) whole("a snapshot").number()));
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        state = null;
        return snapshot.map(bytes -> writes.line(bytes.getLong()))
                .single()
                .flatMap(line ->
                        Mono.<Line>create(sink -> process.after(restoreNanos.getAsLong(), () -> sink.success(line))))
                .doOnNext(line -> state = line)
                .then();
    }
}
