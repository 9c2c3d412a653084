package io.reactorraft.internal.state;

import com.google.protobuf.ByteString;
import io.reactorraft.Codec;
import io.reactorraft.StateMachine;
import io.reactorraft.codec.EvolvingCodec;
import io.reactorraft.codec.ExactCodec;
import io.reactorraft.evolution.VersionedCommands;
import io.reactorraft.proto.Payload;
import org.jspecify.annotations.Nullable;

/**
 * A state machine of the node, and how its commands and results travel.
 *
 * @param part the name of the part that it is; empty: it is the application's own
 * @param exactResults the codec of its results, if that is of this kind. Unlike {@code results}, it is not behind the gate
 * @param evolving the codec of its commands, if that is of this kind. Unlike {@code commands}, it is not behind the gate
 * @param versions null unless the state machine declares the versions of its commands
 */
public record Machine<C, R>(
        String part,
        StateMachine<C, R> state,
        Codec<C> commands,
        Codec<R> results,
        @Nullable ExactCodec<R> exactResults,
        @Nullable EvolvingCodec<C> evolving,
        @Nullable VersionedCommands<C> versions) {

    @SuppressWarnings("unchecked") // a state machine declares the versions of its own commands
    static <C, R> Machine<C, R> of(String part, StateMachine<C, R> state, StateMachineGate calls) {
        Codec<C> commands = state.commandCodec();
        Codec<R> results = state.resultCodec();
        return new Machine<>(
                part,
                state,
                calls.guard(commands),
                calls.guard(results),
                results instanceof ExactCodec<R> exact ? exact : null,
                commands instanceof EvolvingCodec<C> evolving ? evolving : null,
                (VersionedCommands<C>) Wrapper.find(state, VersionedCommands.class));
    }

    /** Names the state machine of this part in a message. */
    public static String describe(String part) {
        return part.isEmpty() ? "the state machine" : "the part '" + part + "'";
    }

    /** The entry of a command, but for what the leader stamps. */
    public Payload draft(ByteString command) {
        Payload.Builder draft = Payload.newBuilder().setBody(command);
        return part.isEmpty()
                ? draft.build()
                : draft.setKind(Payload.Kind.PART_COMMAND).setPart(part).build();
    }
}
