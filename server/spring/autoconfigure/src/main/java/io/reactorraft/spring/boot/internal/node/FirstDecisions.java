package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.RaftNode;
import io.reactorraft.spring.boot.internal.lifecycle.Leaving;
import java.time.Duration;
import reactor.core.publisher.Mono;

/**
 * Holds the start of the application until each named leadership has a leader, if the node leads its group already. That is the case
 * in tests, whose first call of a guarded method must not be skipped. On the main thread, which may wait.
 */
public final class FirstDecisions {
    /** Leaderships with a name are decided in a moment, unless a member lacks the part that they need. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(5);

    private final RaftNode<?, ?> node;
    private final Leaving leaving;
    private boolean hasWaited;

    public FirstDecisions(RaftNode<?, ?> node, Leaving leaving) {
        this.node = node;
        this.leaving = leaving;
    }

    /** The node starts beside the application, so each step of the start that can be the first to find a leader calls this. */
    void await() {
        if (!hasWaited && node.status().leadership().leading()) {
            hasWaited = true;
            leaving.guards()
                    .decided()
                    .timeout(MAX_WAIT, Mono.empty())
                    .onErrorComplete()
                    .block();
        }
    }
}
