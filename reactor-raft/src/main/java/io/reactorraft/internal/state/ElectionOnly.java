package io.reactorraft.internal.state;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.StateMachine;
import io.reactorraft.evolution.FirstStateMachine;
import io.reactorraft.spi.internal.BuiltInMachine;
import java.nio.ByteBuffer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The state machine of a node that only takes part in elections. It takes no commands. Once the group does, {@code EntryApplication}
 * halts in front of the first one.
 */
public final class ElectionOnly implements StateMachine<Void, Void>, FirstStateMachine, BuiltInMachine {

    private static final Codec<Void> NOTHING = Codec.of(
            command -> {
                throw refusal();
            },
            bytes -> {
                throw refusal();
            });

    private static RaftException refusal() {
        return new RaftException.Rejected("this node was built without a state machine: it takes no commands");
    }

    @Override
    public Codec<Void> commandCodec() {
        return NOTHING;
    }

    @Override
    public Codec<Void> resultCodec() {
        return NOTHING;
    }

    @Override
    public Void apply(Committed<Void> entry) {
        throw refusal();
    }

    @Override
    public Flux<ByteBuffer> snapshot() {
        return Flux.empty();
    }

    @Override
    public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
        return snapshot.then();
    }

    /** Stands for no state machine, as in a snapshot's {@code state_version}. */
    @Override
    public int version() {
        return 0;
    }

    @Override
    public boolean needsOneThread() {
        return false;
    }
}
