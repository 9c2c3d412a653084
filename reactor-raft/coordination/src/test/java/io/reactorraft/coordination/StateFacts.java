package io.reactorraft.coordination;

import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.Queries;
import io.reactorraft.coordination.proto.Answer;
import io.reactorraft.coordination.proto.Kind;
import java.util.List;
import java.util.Optional;

/** Asks a replica the same queries that the product asks. */
public final class StateFacts {
    private StateFacts() {}

    /** The instances of the application whose sessions live, in their order. */
    public static List<String> instances(CoordinationState state) {
        return Queries.answer(state, Queries.INSTANCES).getInstancesList();
    }

    /** The instance that has the leadership. */
    public static Optional<String> leader(CoordinationState state, String name) {
        Answer answer = Queries.answer(state, Queries.holder(Kind.LEADERSHIP, name));
        return answer.hasHolder() ? Optional.of(answer.getHolder()) : Optional.empty();
    }
}
