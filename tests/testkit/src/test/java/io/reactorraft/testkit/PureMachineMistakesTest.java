package io.reactorraft.testkit;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.machine.PureMachine;
import io.reactorraft.machine.Step;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node only rejects the command that meets a bug of the function. A simulation must fail, and name that bug. */
class PureMachineMistakesTest {
    private static final Codec<AtomicLong> STATES = Codec.of(
            state -> Codec.int64().encode(state.get()),
            bytes -> new AtomicLong(Codec.int64().decode(bytes)));

    private static void check(BiFunction<AtomicLong, Long, AtomicLong> function) {
        SimulatedCluster.of(() -> PureMachine.of(
                        new AtomicLong(),
                        STATES,
                        Codec.int64(),
                        Codec.int64(),
                        (state, entry) -> new Step<>(function.apply(state, entry.command()), state.get())))
                .commands(random -> random.nextLong(3))
                .check(1, 2);
    }

    @Test
    @Tag("slow")
    void aRejectionIsNoMistake() {
        assertThatCode(() -> check((state, command) -> {
                    if (command == 0) {
                        throw new RaftException.Rejected("not zero");
                    }
                    return new AtomicLong(state.get() + command);
                }))
                .doesNotThrowAnyException();
    }

    @Test
    void anExceptionIsNamed() {
        assertThatThrownBy(() -> check((state, command) -> new AtomicLong(state.get() + 6 / command)))
                .hasMessageContainingAll("the state machine failed on this command", "ArithmeticException");
    }

    @Test
    void aChangeInPlaceIsNamed() {
        assertThatThrownBy(() -> check((state, command) -> new AtomicLong(state.addAndGet(command))))
                .hasMessageContaining("apply() changes the state that it is given");
    }
}
