package io.reactorraft.internal.state;

import com.google.protobuf.ByteString;
import io.reactorraft.Codec;
import io.reactorraft.StateMachine;
import io.reactorraft.proto.Payload;

/**
 * A state machine of the node, and how its commands and results travel.
 *
 * @param part the name of the part that it is; empty: it is the application's own
 */
public record Machine<C, R>(String part, StateMachine<C, R> state, Codec<C> commands, Codec<R> results) {

    static <C, R> Machine<C, R> of(String part, StateMachine<C, R> state, ApplicationCalls calls) {
        return new Machine<>(part, state, calls.guard(state.commandCodec()), calls.guard(state.resultCodec()));
    }

    /** The entry of a command, but for what the leader stamps. */
    public Payload draft(ByteString command) {
        Payload.Builder draft = Payload.newBuilder().setBody(command);
        return part.isEmpty()
                ? draft.build()
                : draft.setKind(Payload.Kind.PART_COMMAND).setPart(part).build();
    }
}
