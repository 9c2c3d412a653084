package io.reactorraft.testkit.internal.world;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.StateMachine;
import io.reactorraft.internal.state.Wrapper;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Passes calls on to a user's state machine. Subclasses decide what snapshots do. */
public abstract class ForwardingMachine<C, R> implements StateMachine<C, R>, Wrapper {
    private final StateMachine<C, R> machine;

    protected ForwardingMachine(StateMachine<C, R> machine) {
        this.machine = machine;
    }

    @Override
    public <T> @Nullable T wrapped(Class<T> optional) {
        return Wrapper.find(machine, optional);
    }

    @Override
    public Codec<C> commandCodec() {
        return machine.commandCodec();
    }

    @Override
    public Codec<R> resultCodec() {
        return machine.resultCodec();
    }

    @Override
    public R apply(Committed<C> entry) {
        return machine.apply(entry);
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
    public int version() {
        return machine.version();
    }

    @Override
    public int wantedVersion() {
        return machine.wantedVersion();
    }

    @Override
    public int firstVersion() {
        return machine.firstVersion();
    }

    @Override
    public boolean needsOneThread() {
        return machine.needsOneThread();
    }
}
