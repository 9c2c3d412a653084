package io.reactorraft.internal.check;

import io.reactorraft.StateMachine;
import io.reactorraft.codec.ExactCodec;
import io.reactorraft.evolution.HashedState;
import io.reactorraft.internal.state.Wrapper;
import io.reactorraft.machine.PureMachine;
import io.reactorraft.spi.internal.BackgroundHash;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The hash of a {@link PureMachine} that is no {@link HashedState}, and whose state codec is an {@link ExactCodec}. */
public final class DefaultHash<S> implements BackgroundHash {
    private final PureMachine<S, ?, ?> machine;
    private final ExactCodec<S> codec;

    private DefaultHash(PureMachine<S, ?, ?> machine, ExactCodec<S> codec) {
        this.machine = machine;
        this.codec = codec;
    }

    /** Returns null for any other state machine. */
    public static @Nullable DefaultHash<?> of(StateMachine<?, ?> machine) {
        PureMachine<?, ?, ?> pure = Wrapper.find(machine, PureMachine.class);
        boolean isShared = machine instanceof Wrapper wrapper && wrapper.sharesState();
        return pure == null || isShared || Wrapper.find(machine, HashedState.class) != null ? null : ofPure(pure);
    }

    private static <S> @Nullable DefaultHash<S> ofPure(PureMachine<S, ?, ?> machine) {
        return machine.stateCodec() instanceof ExactCodec<S> exact ? new DefaultHash<>(machine, exact) : null;
    }

    @Override
    public LongSupplier captureHash() {
        S state = machine.state();
        return () -> codec.hash(state);
    }

    @Override
    public long hashShape() {
        return codec.hashShape();
    }
}
