package io.reactorraft.spring.boot;

import io.reactorraft.RaftNodeBuilder;

/**
 * Changes the builder of the node after the properties were applied. All beans of this type are called, in their order
 * ({@link org.springframework.core.annotation.Order}).
 */
@FunctionalInterface
public interface RaftNodeBuilderCustomizer {

    /** Called once, before the node is built. */
    void customize(RaftNodeBuilder<?, ?> builder);
}
