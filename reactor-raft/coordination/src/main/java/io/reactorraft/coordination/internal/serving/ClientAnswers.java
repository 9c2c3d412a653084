package io.reactorraft.coordination.internal.serving;

import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.replica.Group;
import io.reactorraft.coordination.internal.serving.ClientSessions.Answer;
import io.reactorraft.coordination.internal.serving.ClientSessions.Outcome;
import io.reactorraft.coordination.internal.serving.ClientSessions.Session;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.OwnerSession;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Result;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Translates the results of the state machine into answers for clients. */
final class ClientAnswers {
    private ClientAnswers() {}

    /**
     * Null: the group has put the request into the queue.
     *
     * @throws RaftException.Rejected if the request cannot be right, however often it is made
     */
    static @Nullable Answer of(Command command, Result result) {
        return switch (result.getOutcome()) {
            case DONE -> new Answer(Outcome.DONE, result.getNumber());
            case WAITING -> null;
            case REFUSED -> new Answer(refusal(command, result), 0);
            case NO_SESSION -> new Answer(Outcome.ENDED, 0);
            case CHANGED, UNRECOGNIZED ->
                throw new IllegalStateException("an outcome of a later version: " + result.getOutcomeValue());
        };
    }

    private static Outcome refusal(Command command, Result result) {
        return switch (result.getReason()) {
            case TAKEN -> Outcome.TAKEN;
            case OVER -> Outcome.OVER;
            case MISTAKE -> throw new RaftException.Rejected(result.getMistake());
            case UNTOLD, REJECTED, UNRECOGNIZED -> command.getAcquire().getIfFree() ? Outcome.TAKEN : Outcome.OVER;
        };
    }

    /** Empty: the state has no such session. */
    static Mono<Session> session(Group group, long id, Consistency consistency) {
        return group.read(consistency, state -> session(state, id));
    }

    private static @Nullable Session session(CoordinationState state, long id) {
        OwnerSession session = state.sessions().get(id);
        if (session == null) {
            return null;
        }
        return new Session(
                session.instance(), session.caller(), Duration.ofMillis(session.millis()), state.requestsOf(id));
    }
}
