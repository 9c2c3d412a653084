package io.reactorraft.internal.members;

import io.reactorraft.core.RawNode;
import io.reactorraft.internal.context.NodeSettings;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands leadership over because this leader leaves its self-managing group, or a learner is to lead.
 *
 * <p>The successor has often got its vote a moment ago, and does not campaign before it has applied that change. So the
 * leader asks again at each tick. A transfer keeps everybody from writing. So an attempt lasts half an election
 * timeout, and then writes have as long.
 *
 * <p><b>Threads.</b> Loop only.
 */
final class HandoverBeforeLeaving {
    private static final Logger LOG = LoggerFactory.getLogger(HandoverBeforeLeaving.class);

    private final NodeSettings settings;
    private final long attemptNanos;
    private @Nullable String successor; // of the attempt that is under way
    private int attempts;
    private long sinceNanos; // when the latest attempt began

    HandoverBeforeLeaving(NodeSettings settings) {
        this.settings = settings;
        this.attemptNanos = settings.config().electionTimeout().toNanos() / 2;
    }

    /**
     * Begins or continues an attempt, and returns whether an attempt is under way.
     *
     * @param successors the voters that could take over now, which are tried in turn
     */
    boolean tick(RawNode core, List<String> successors, long nowNanos) {
        if (successor != null) {
            core.transferLeadership(settings.id()); // ends the transfer: the core ignores a repeated one
            successor = nowNanos - sinceNanos < attemptNanos && successors.contains(successor) ? successor : null;
        } else if (!successors.isEmpty() && (attempts == 0 || nowNanos - sinceNanos >= 2 * attemptNanos)) {
            successor = successors.get(attempts++ % successors.size());
            sinceNanos = nowNanos;
            LOG.info("{} hands leadership to {}", settings.logPrefix(), successor);
        }
        if (successor != null) {
            core.transferLeadership(successor);
        }
        return successor != null;
    }

    void leadershipLost() {
        successor = null;
        attempts = 0;
    }
}
