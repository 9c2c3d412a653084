package io.reactorraft.spring.boot.internal.placement;

import io.reactorraft.RaftNode;
import io.reactorraft.RaftStatus;
import reactor.core.publisher.Mono;

/**
 * Hands the application's leadership to a chosen instance. It hides the form of the group from {@link JobPlacement}: a
 * member transfers the Raft leadership, and a client of servers uses {@code ClientMoves}.
 */
public interface LeaderMoves {
    /** Never moves the leadership. It is for a client of servers that has its own {@code RaftLeadership} bean. */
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

    /** Returns whether the given instance could take over from this instance now. */
    boolean canLead(String instance);

    /** Hands the leadership over, and completes once the given instance leads. */
    Mono<Void> handTo(String instance);

    /** Does this instance's part in the handovers of other instances. Every instance stays subscribed while it runs. */
    default Mono<Void> assist() {
        return Mono.empty();
    }

    /**
     * Returns the implementation for a member. A learner can be the successor only in a self-managed group, which makes
     * the learner a voter first.
     */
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
