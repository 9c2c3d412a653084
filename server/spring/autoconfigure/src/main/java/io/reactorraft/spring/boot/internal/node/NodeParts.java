package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.Tracing;
import io.reactorraft.spi.Transport;
import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import io.reactorraft.spring.boot.RaftNodeBuilderCustomizer;
import io.reactorraft.spring.boot.internal.form.Form;
import org.springframework.beans.factory.ListableBeanFactory;

/**
 * Gives the node's builder the services that the application defines as beans, in place of those on the class path.
 * With discovery, it refuses a bean of a transport or a store. A group of one has no transport and no files.
 */
public record NodeParts(ListableBeanFactory beans, Form form) implements RaftNodeBuilderCustomizer {

    @Override
    public void customize(RaftNodeBuilder<?, ?> builder) {
        beans.getBeanProvider(RaftMetrics.class).ifAvailable(builder::metrics);
        beans.getBeanProvider(Tracing.class).ifAvailable(builder::tracing);
        if (form == Form.FIXED) {
            beans.getBeanProvider(Transport.class).ifAvailable(builder::transport);
            beans.getBeanProvider(LogStore.class).ifAvailable(builder::logStore);
            beans.getBeanProvider(SnapshotStore.class).ifAvailable(builder::snapshotStore);
        } else if (form == Form.DISCOVERY) {
            refuse(Transport.class, "transports");
            refuse(LogStore.class, "logStores");
            refuse(SnapshotStore.class, "snapshotStores");
        }
    }

    private void refuse(Class<?> type, String setter) {
        String[] names = beans.getBeanNamesForType(type, true, false);
        if (names.length > 0) {
            throw InvalidRaftPropertyException.of(
                    "reactor-raft.discovery",
                    "each membership needs a new " + type.getSimpleName() + ", so the bean '" + names[0]
                            + "' cannot serve",
                    "Remove the bean, and call builder." + setter + "(...) in a RaftNodeBuilderCustomizer.");
        }
    }
}
