package io.reactorraft;

import io.reactorraft.stream.Positioned;
import reactor.core.publisher.Mono;

/**
 * A session, in which each command is applied only once however often it is retried. Open it with
 * {@link RaftNode#session}, preferably as {@code Flux.usingWhen(node.session(), ..., Session::close)}. It is safe to
 * retry opening after any error, because unused sessions expire.
 *
 * <p>Every replica stores the outcomes of the session's commands in its state and its snapshots. A session expires when
 * it has been idle for {@link RaftConfig#sessionTimeout}, measured by the timestamps in the log.
 *
 * @param <C> the type of the state machine's commands
 * @param <R> the type of the state machine's results
 */
public interface Session<C, R> {

    /**
     * Proposes a command. Each returned Mono applies its command only <em>once</em>, so {@code retry()} is safe even
     * after {@link RaftException.OutcomeUnknown}. Subscribing again after the outcome is known returns the same
     * outcome. If the command was applied but its result cannot be encoded or decoded, every retry fails with
     * {@link RaftException.OutcomeUnknown}, so limit the retries.
     *
     * <p>A session may have 256 commands whose outcome is not yet known. Further commands fail with
     * {@link RaftException.Overloaded}.
     *
     * <p>Otherwise fails like {@link RaftNode#propose}. In an expired session, the error is
     * {@link RaftException.Rejected} if the command was certainly not applied, or {@link RaftException.OutcomeUnknown}
     * if an earlier attempt may have been.
     */
    Mono<Applied<R>> propose(C command);

    /** Like {@link #propose}, but also emits the log position of the applied entry. See {@link RaftNode#proposeAt}. */
    Mono<Positioned<R>> proposeAt(C command);

    /**
     * Closes the session and discards its stored outcomes. Never fails, so that it cannot mask the outcome of a
     * command. If the group is unreachable, the session expires later.
     */
    Mono<Void> close();
}
