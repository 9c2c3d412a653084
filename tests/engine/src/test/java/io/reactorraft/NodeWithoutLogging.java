package io.reactorraft;

import io.reactorraft.internal.context.ErrorWatchTest;
import io.reactorraft.internal.state.ElectionOnly;
import java.time.Duration;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A program whose class path lacks a class of the log's and a logging framework, and which handles no error. */
public final class NodeWithoutLogging {
    private NodeWithoutLogging() {}

    public static void main(String[] none) {
        RealNode<Void, Void> node = new RealNode<>(new ElectionOnly(), RealNode.quick(), services -> {
            return TestContext.services(
                    services.transport(),
                    ErrorWatchTest.broken(
                            io.reactorraft.spi.LogStore.class,
                            services.log(),
                            "LogStore.open",
                            ErrorWatchTest.Way.ON_ANOTHER_THREAD),
                    services.snapshots());
        });
        node.node.start().subscribe();
        Mono.delay(Duration.ofSeconds(30), Schedulers.parallel())
                .takeUntilOther(node.node.closed().onErrorComplete())
                .block();
    }
}
