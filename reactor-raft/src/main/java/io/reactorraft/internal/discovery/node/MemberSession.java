package io.reactorraft.internal.discovery.node;

import io.reactorraft.Applied;
import io.reactorraft.RaftException;
import io.reactorraft.Session;
import io.reactorraft.internal.node.LocalNode;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.Mono;

/** A session that expires with the membership that opened it: the next group has other sessions with the same ids. Any thread. */
final class MemberSession<C, R> implements Session<C, R> {

    private static final String ENDED = "the session has ended with the membership that opened it";

    private final Requests<?, ?> requests;
    private final LocalNode<?, ?> member;
    private final Session<C, R> session;

    MemberSession(Requests<?, ?> requests, LocalNode<?, ?> member, Session<C, R> session) {
        this.member = member;
        this.requests = requests;
        this.session = session;
    }

    @Override
    public Mono<Applied<R>> propose(C command) {
        AtomicInteger triesInDoubt = new AtomicInteger(); // all tries but those that were certainly not applied
        return session.propose(command)
                .doFirst(triesInDoubt::incrementAndGet)
                .doOnError(
                        error -> !(error instanceof RaftException.OutcomeUnknown),
                        error -> triesInDoubt.decrementAndGet())
                .onErrorMap(
                        error -> requests.isEndOf(member, error),
                        stopped -> triesInDoubt.get() > 0
                                ? new RaftException.OutcomeUnknown(ENDED + "; an earlier try may have been applied")
                                : RaftException.Rejected.expired(ENDED));
    }

    @Override
    public Mono<Void> close() {
        return session.close();
    }
}
