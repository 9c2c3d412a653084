package io.reactorraft;

import io.reactorraft.internal.threads.NodeCrew;
import io.reactorraft.internal.threads.NodeThread;
import reactor.blockhound.BlockHound;
import reactor.blockhound.integration.BlockHoundIntegration;

/**
 * Tells BlockHound that a node's threads may sleep while they have no work. Some run tasks that may block and tasks that must not, so
 * it also says which they run now. BlockHound finds this class by itself.
 */
public final class BlockHoundRules implements BlockHoundIntegration {

    @Override
    public void applyTo(BlockHound.Builder builder) {
        builder.allowBlockingCallsInside(NodeThread.class.getName(), "sleep")
                .allowBlockingCallsInside(NodeCrew.CrewThread.class.getName(), "sleep")
                .addDynamicThreadPredicate(NodeCrew::isCrewThread)
                .nonBlockingThreadPredicate(known -> known.or(NodeCrew::mustNotBlock));
    }
}
