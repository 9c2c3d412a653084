package io.reactorraft.server.api;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.serving.ClientSessions.Answer;
import io.reactorraft.coordination.internal.serving.ClientSessions.Outcome;
import io.reactorraft.coordination.internal.serving.ClientSessions.Request;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Result;
import java.time.Duration;
import reactor.core.publisher.Mono;

/**
 * Waits a limited time for the answer to a session's request. An answer other than DONE becomes a {@link Problem} that
 * tells the client what to do next. But {@link #ofEnd} and {@link #ofRelease} accept every answer.
 */
public final class LockAnswers {

    private LockAnswers() {}

    /** About a session. */
    public static Mono<Answer> within(Duration timeout, Mono<Answer> asked) {
        return within(timeout, asked, "the change").doOnNext(LockAnswers::requireSession);
    }

    /** About a request for a name. */
    public static Mono<Answer> within(Duration timeout, Mono<Answer> asked, Request request) {
        return within(timeout, refusing(asked)).doOnNext(answer -> {
            if (answer.outcome() == Outcome.TAKEN) {
                throw Problem.of(
                        ProblemType.LOCKED,
                        "somebody else has '" + request.name() + "': ask again with another request number");
            }
            if (answer.outcome() == Outcome.OVER) {
                throw Problem.at(
                        ProblemType.REQUEST_OVER,
                        "request",
                        "request " + request.number() + " of the session was released or refused before: give each"
                                + " request a number of its own");
            }
        });
    }

    /** About the end of something, which may have ended before. */
    public static Mono<Answer> ofEnd(Duration timeout, Mono<Answer> asked) {
        return within(timeout, asked, "the change");
    }

    /** About a release, which also succeeds if the session has ended. */
    public static Mono<Answer> ofRelease(Duration timeout, Mono<Answer> asked) {
        return ofEnd(timeout, refusing(asked));
    }

    /** The number of the request contradicts what the session has asked for before. */
    private static Mono<Answer> refusing(Mono<Answer> asked) {
        return asked.onErrorMap(
                RaftException.Rejected.class,
                mistake -> Problem.at(ProblemType.REFUSED, "request", String.valueOf(mistake.getMessage())));
    }

    /** Proposes an operator's command about a job or a lock, once the members know such commands. */
    public static Mono<Result> ofOperator(Replica replica, Command command, Duration timeout) {
        Mono<Result> result = replica.requireClientCommands("jobs and freed locks", timeout)
                .then(Mono.defer(() -> replica.sessions().backend().propose(command)));
        return within(timeout, result, "the change");
    }

    /** Anything else. */
    public static <T> Mono<T> within(Duration timeout, Mono<T> asked, String what) {
        return asked.timeout(timeout, Operations.late(what));
    }

    private static void requireSession(Answer answer) {
        if (answer.outcome() == Outcome.ENDED) {
            throw Problem.at(
                    ProblemType.SESSION_ENDED, "session", "the session has ended, and others may have what it had");
        }
    }
}
