package io.reactorraft.internal.blockhound;

import io.reactorraft.internal.threads.NodeCrew;
import io.reactorraft.internal.threads.NodeThread;
import reactor.blockhound.BlockHound;
import reactor.blockhound.integration.BlockHoundIntegration;

/**
 * Tells BlockHound that a node's threads may park while idle. Some threads run both blocking and non-blocking tasks, so
 * this class also reports which kind is running. BlockHound loads this class automatically.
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
