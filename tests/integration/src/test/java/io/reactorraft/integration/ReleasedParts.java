package io.reactorraft.integration;

import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.StateMachine;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.testkit.internal.world.ForwardingMachine;
import java.nio.ByteBuffer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Gives a node of this build the parts of a released server, so that the two can take turns on one directory. */
final class ReleasedParts {
    private ReleasedParts() {}

    static <C, R> RaftNodeBuilder<C, R> add(Released released, RaftNodeBuilder<C, R> builder) {
        if (!released.hasLocks()) {
            return builder;
        }
        StateMachine<?, ?> state = Coordination.state();
        return builder.part(
                "coordination",
                released.hasTransactions() ? state : at(released.hasFirstRulesOfLocks() ? 1 : 2, state));
    }

    /**
     * Keeps the group at this version of the rules, as a member that still runs the release would. A single member would
     * otherwise go on to a later version soon after its start, which closes the way back.
     */
    private static <C, R> StateMachine<C, R> at(int version, StateMachine<C, R> state) {
        return new ForwardingMachine<>(state) {
            @Override
            public int wantedVersion() {
                return version;
            }

            @Override
            public int firstVersion() {
                return version;
            }

            @Override
            public Flux<ByteBuffer> snapshot() {
                return state.snapshot();
            }

            @Override
            public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
                return state.restore(snapshot);
            }
        };
    }
}
