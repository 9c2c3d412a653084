package io.reactorraft;

import io.reactorraft.stream.Positioned;
import reactor.core.publisher.Mono;

/**
 * A session, whose commands are applied exactly once however often they are tried. Made by {@link RaftNode#session},
 * best as {@code Flux.usingWhen(node.session(), ..., Session::close)}. Opening may be repeated after any error: a session
 * that nobody uses expires.
 *
 * <p>Every replica keeps the outcomes of the session's commands in its state and its snapshots. The group forgets a
 * session that was not used for {@link RaftConfig#sessionTimeout}, by the time of the log.
 *
 * @param <C> commands of the state machine
 * @param <R> its results
 */
public interface Session<C, R> {

    /**
     * Proposes a command. <em>One</em> entry is applied for each Mono that this returns, so {@code retry()} is safe,
     * even after {@link RaftException.OutcomeUnknown}. Subscribing again after the outcome gives the same outcome.
     *
     * <p>At most 256 commands of a session may be without a certain outcome. Beyond that they fail with {@link
     * RaftException.Overloaded}.
     *
     * <p>Errors: as {@link RaftNode#propose}. After the session has expired: {@link RaftException.Rejected} if the
     * command was certainly not applied, {@link RaftException.OutcomeUnknown} if an earlier try may have been.
     */
    Mono<Applied<R>> propose(C command);

    /** As {@link #propose}. Emits the result with the position of the one entry that was applied, as {@link RaftNode#proposeAt} does. */
    default Mono<Positioned<R>> proposeAt(C command) {
        return Mono.error(new UnsupportedOperationException("this implementation of Session has no positions"));
    }

    /**
     * Ends the session, whose outcomes are forgotten. Completes in any case, so that it hides no outcome of a command: a session that
     * the group could not be told of expires.
     */
    Mono<Void> close();
}
