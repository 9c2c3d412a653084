package io.reactorraft.spring;

import io.reactorraft.Leadership;
import io.reactorraft.RaftNode;
import reactor.core.publisher.Flux;

/**
 * Reports whether this instance is the Raft leader. {@link LeaderOnly} and the leadership events use the bean of this type, which a test or
 * an application can replace.
 */
public interface RaftLeadership {

    /** Returns this instance's view of the Raft leader and term. Never blocks. */
    Leadership current();

    /** Emits the current leadership and each change. Completes when shutdown starts or the node terminates. */
    Flux<Leadership> changes();

    /** Returns whether this instance is currently the Raft leader. */
    default boolean isLeader() {
        return current().leading();
    }

    /** Returns an implementation that reports the leadership of the given node. */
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
