package io.reactorraft.coordination.internal.blockhound;

import io.reactorraft.coordination.internal.threads.CancelThreads;
import reactor.blockhound.BlockHound;
import reactor.blockhound.integration.BlockHoundIntegration;

/**
 * Tells BlockHound that the coordination thread may park while idle. Unlike Reactor's own threads, this thread
 * terminates after some idle time. BlockHound loads this class automatically.
 */
public final class BlockHoundRules implements BlockHoundIntegration {

    @Override
    public void applyTo(BlockHound.Builder builder) {
        builder.allowBlockingCallsInside("java.util.concurrent.ScheduledThreadPoolExecutor$DelayedWorkQueue", "poll");
        builder.allowBlockingCallsInside(CancelThreads.class.getName(), "submit");
        builder.allowBlockingCallsInside(CancelThreads.class.getName() + "$HandOver", "poll");
    }
}
