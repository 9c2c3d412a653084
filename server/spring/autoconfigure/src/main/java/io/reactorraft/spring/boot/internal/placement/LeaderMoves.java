package io.reactorraft.spring.boot.internal.placement;

import io.reactorraft.RaftNode;
import io.reactorraft.RaftStatus;
import reactor.core.publisher.Mono;

/** Hands the leadership of the application to a chosen instance. */
public interface LeaderMoves {
    /** For an application that decides itself who leads. */
    LeaderMoves NONE = new LeaderMoves() {
        @Override
        public boolean canLead(String instance) {
            return false;
        }

        @Override
        public Mono<Void> handTo(String instance) {
            return Mono.error(new UnsupportedOperationException("the application has its own RaftLeadership"));
        }
    };

    /** Whether the instance could take over from this one now. */
    boolean canLead(String instance);

    /** Completes once that instance leads. */
    Mono<Void> handTo(String instance);

    /** What every instance does, while it runs, so that the moves of others succeed. */
    default Mono<Void> assist() {
        return Mono.empty();
    }

    /** For a member. With discovery, the group gives a learner a vote first. */
    static LeaderMoves of(RaftNode<?, ?> node) {
        return new LeaderMoves() {
            @Override
            public boolean canLead(String instance) {
                RaftStatus status = node.status();
                return status.leadership().leading()
                        && status.peers().stream()
                                .anyMatch(peer -> peer.member().id().equals(instance)
                                        && peer.active()
                                        && (peer.succession() == null
                                                || peer.succession().obstacle() == null)
                                        && (!peer.member().learner()
                                                || node.selfManaged().isPresent()));
            }

            @Override
            public Mono<Void> handTo(String instance) {
                return node.transferLeadership(instance).then();
            }
        };
    }
}
