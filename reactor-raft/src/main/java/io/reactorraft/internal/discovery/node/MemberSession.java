package io.reactorraft.internal.discovery.node;

import io.reactorraft.Applied;
import io.reactorraft.RaftException;
import io.reactorraft.Session;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.stream.Positioned;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.Mono;

/**
 * Wraps a {@link Session} so that it expires with the membership that opened it. A session cannot move to the next
 * member, because the next group may have other sessions with the same ids.
 *
 * <p>The ended member fails a proposal with {@code Stopped}, which would mislead the caller, since the node goes on.
 * This class reports an expired session instead, or an unknown outcome if an earlier try of the same command may have
 * been applied. {@link SelfManagedPart} wraps each session that it opens.
 *
 * <p><b>Threads.</b> Any.
 */
final class MemberSession<C, R> implements Session<C, R> {

    private static final String ENDED = "the session has ended with the membership that opened it";

    private final SelfManagedRequests<?, ?> requests;
    private final LocalNode<?, ?> member;
    private final Session<C, R> session;

    MemberSession(SelfManagedRequests<?, ?> requests, LocalNode<?, ?> member, Session<C, R> session) {
        this.member = member;
        this.requests = requests;
        this.session = session;
    }

    @Override
    public Mono<Applied<R>> propose(C command) {
        return withinMembership(session.propose(command));
    }

    @Override
    public Mono<Positioned<R>> proposeAt(C command) {
        return withinMembership(session.proposeAt(command));
    }

    private <T> Mono<T> withinMembership(Mono<T> proposal) {
        // Each subscription is one try of the command. This counts all tries except those that certainly failed.
        AtomicInteger triesInDoubt = new AtomicInteger();
        return proposal.doFirst(triesInDoubt::incrementAndGet)
                .doOnError(
                        error -> !(error instanceof RaftException.OutcomeUnknown),
                        error -> triesInDoubt.decrementAndGet())
                .onErrorMap(
                        error -> requests.isEndOf(member, error),
                        stopped -> triesInDoubt.get() > 0
                                ? new RaftException.OutcomeUnknown(
                                        ENDED + "; an earlier try may have been applied",
                                        RaftException.Rejected.expired(ENDED))
                                : RaftException.Rejected.expired(ENDED));
    }

    @Override
    public Mono<Void> close() {
        return session.close();
    }
}
