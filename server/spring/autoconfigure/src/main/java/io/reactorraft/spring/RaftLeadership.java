package io.reactorraft.spring;

import io.reactorraft.Leadership;
import io.reactorraft.RaftNode;
import reactor.core.publisher.Flux;

/**
 * Reports whether this instance is the leader. {@link LeaderOnly} and the events go by the bean of this type, so a test
 * or an application can put another one in its place.
 */
public interface RaftLeadership {

    /** The leadership at this moment. Never blocks. */
    Leadership current();

    /** The current leadership, then each change. Completes when the application begins to stop, or the node ends. */
    Flux<Leadership> changes();

    /** Whether this instance leads at this moment. */
    default boolean isLeader() {
        return current().leading();
    }

    /** The leadership of a node. */
    static RaftLeadership of(RaftNode<?, ?> node) {
        return new RaftLeadership() {
            @Override
            public Leadership current() {
                return node.status().leadership();
            }

            @Override
            public Flux<Leadership> changes() {
                return node.leadership();
            }
        };
    }
}
