package io.reactorraft.spring.boot.internal.client;

import io.reactorraft.spring.boot.internal.lifecycle.LeadershipLifecycle;
import io.reactorraft.spring.boot.internal.lifecycle.Leaving;
import io.reactorraft.spring.boot.internal.lifecycle.Shutdown;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Ties a client to the application's life cycle, as {@code NodeLifecycle} does for a node. A client campaigns for its
 * leaderships when all else has started, and gives them up before all else stops. The client keeps its locks until
 * {@code NodeShutdown} closes it.
 */
public final class ClientLifecycle extends LeadershipLifecycle {
    /** So no job misses its first run. An application starts without its servers, too, and its health says why they do not answer. */
    private static final Duration FIRST_DECISIONS = Duration.ofSeconds(5);

    private final ClientRunner runner;
    private final @Nullable ApplicationLeadership leadership;
    private final Shutdown shutdown;
    private final Leaving leaving;

    /** {@code leadership}: null if the application has a {@code RaftLeadership} of its own. */
    public ClientLifecycle(
            ClientRunner runner, @Nullable ApplicationLeadership leadership, Shutdown shutdown, Leaving leaving) {
        this.runner = runner;
        this.leadership = leadership;
        this.shutdown = shutdown;
        this.leaving = leaving;
    }

    /** On the main thread, which may wait. */
    @Override
    protected void onStart() {
        if (leadership != null) {
            leadership.stand();
        }
        leaving.guards().stand();
        Mono.when(
                        leadership == null ? Mono.empty() : leadership.decided(),
                        leaving.guards().decided())
                .or(runner.unavailable())
                .timeout(FIRST_DECISIONS, Mono.empty())
                .onErrorComplete()
                .block();
    }

    @Override
    protected Mono<Void> giveUpLeadership() {
        shutdown.begin();
        shutdown.beforeNodeStops(leaving::awaitLastCalls);
        return leaving.begin(leadership == null ? Mono.empty() : Mono.fromRunnable(leadership::withdraw))
                .onErrorComplete(); // is logged there
    }
}
