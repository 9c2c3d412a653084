package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.spring.NodeEnded;
import io.reactorraft.spring.boot.internal.host.OrderedEvents;
import io.reactorraft.spring.boot.internal.properties.RaftProperties;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ApplicationContext;

/**
 * Handles a node that has ended by itself: notifies the application and, if so configured, ends the application too.
 *
 * <p>This work has its own thread. Listeners and the closing of a context may block, and the node reports its end on a
 * thread that must not block.
 */
public final class NodeEnding implements Consumer<@Nullable Throwable> {
    private static final Logger LOG = LoggerFactory.getLogger(NodeEnding.class);

    private final ApplicationContext application;
    private final RaftProperties properties;
    private final IntConsumer exit;

    public NodeEnding(ApplicationContext application, RaftProperties properties, IntConsumer exit) {
        this.application = application;
        this.properties = properties;
        this.exit = exit;
    }

    @Override
    public void accept(@Nullable Throwable failure) {
        new Thread(() -> end(failure), "raft-node-ended").start();
    }

    private void end(@Nullable Throwable failure) {
        boolean exits = failure == null ? properties.exitOnRemoval() : properties.exitOnFailure();
        String then = exits ? "The application exits." : "The application goes on without it.";
        if (failure == null) {
            LOG.warn("The Raft node was removed from its group. {}", then);
        } else {
            LOG.error("The Raft node has failed. {}", then, failure);
        }
        try {
            new OrderedEvents(application).publishEvent(new NodeEnded(failure));
        } catch (Throwable failed) { // the application exits all the same
            LOG.error("A listener failed on the end of the node", failed);
        }
        if (exits) {
            int code = failure == null ? 0 : 1;
            exit.accept(SpringApplication.exit(application, () -> code));
        }
    }
}
