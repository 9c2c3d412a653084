package io.reactorraft.coordination;

import io.reactorraft.coordination.internal.threads.CancelThreads;
import reactor.blockhound.BlockHound;
import reactor.blockhound.integration.BlockHoundIntegration;

/**
 * Tells BlockHound that the thread of the coordination may sleep while it has no work. Unlike Reactor's own threads, it ends after a while.
 * BlockHound finds this class by itself.
 */
public final class BlockHoundRules implements BlockHoundIntegration {

    @Override
    public void applyTo(BlockHound.Builder builder) {
        builder.allowBlockingCallsInside("java.util.concurrent.ScheduledThreadPoolExecutor$DelayedWorkQueue", "poll");
        builder.allowBlockingCallsInside(CancelThreads.class.getName(), "submit");
    }
}
