package io.reactorraft.server.api;

import io.reactorraft.Member;
import io.reactorraft.MembershipRefusal;
import io.reactorraft.RaftException;
import io.reactorraft.server.store.RevisionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Translates the node's errors into problems for clients. The kinds of {@link RaftException} are named by the caller's
 * next move.
 */
public final class Problems {

    private static final Logger LOG = LoggerFactory.getLogger(Problems.class);

    private Problems() {}

    /**
     * The problem behind an error.
     *
     * @param write whether the request may have changed anything, had it gone through
     */
    public static Problem of(Throwable error, boolean write) {
        return switch (error) {
            case Problem problem -> problem;
            case RevisionException revision ->
                Problem.at(
                        revision.isCompacted() ? ProblemType.COMPACTED : ProblemType.REVISION_AHEAD,
                        "revision",
                        text(error));
            case RaftException.NotLeader notLeader -> {
                Member leader = notLeader.leader();
                yield Problem.noLeader(text(error), leader == null ? null : leader.id());
            }
            case RaftException.Overloaded full
            when full.isDiskFull() -> Problem.diskFull(text(error), full.retryAfter());
            case RaftException.Overloaded busy -> Problem.overloaded(text(error), busy.retryAfter());
            case RaftException.Rejected rejected -> Problem.of(type(rejected.membership()), text(error));
            case RaftException.Stopped _ -> Problem.notReady(text(error));
            // Waiting and asking again are of no use.
            case RaftException.OutcomeUnknown unknown
            when unknown.isOvertaken() -> Problem.unknown(ProblemType.REFUSED, text(error));
            // A read has no outcome that anybody could miss: it just did not come in time.
            case RaftException.OutcomeUnknown _, TimeoutException _ ->
                write
                        ? Problem.unknown(ProblemType.OUTCOME_UNKNOWN, text(error))
                        : Problem.of(ProblemType.TIMEOUT, text(error));
            default -> {
                LOG.error("A request failed in a way that nobody foresaw", error);
                String detail = "see the server's log";
                yield write ? Problem.unknown(ProblemType.INTERNAL, detail) : Problem.of(ProblemType.INTERNAL, detail);
            }
        };
    }

    /** Translates the error of a request that needs a later version of the rules. Other errors pass unchanged. */
    static Throwable ofClosedGate(Throwable error) {
        if (error instanceof RaftException.Overloaded busy && !busy.isDiskFull()) {
            return Problem.notReady(text(error));
        }
        return error;
    }

    private static ProblemType type(@Nullable MembershipRefusal refusal) {
        if (refusal == null) {
            return ProblemType.INVALID;
        }
        return switch (refusal) {
            case QUORUM_AT_RISK -> ProblemType.QUORUM_AT_RISK;
            case ID_USED -> ProblemType.ID_USED;
            case UNREACHABLE -> ProblemType.UNREACHABLE;
            case NOT_A_MEMBER -> ProblemType.NOT_FOUND;
            case REFUSED -> ProblemType.REFUSED;
        };
    }

    private static String text(Throwable error) {
        String message = error.getMessage();
        return message == null ? error.getClass().getSimpleName() : message;
    }
}
