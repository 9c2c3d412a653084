package io.reactorraft.spring.boot.internal.discovery;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Puts the properties of a group of one into the configuration metadata, so that IDEs can complete and explain them. The
 * starter does not take the values from this record, because its conditions need them before properties are bound.
 *
 * @param standalone Whether to run as a single-member group without a port or data directory, regardless of other
 *     properties. Only for development and tests, because every instance with this property is a leader.
 * @param standaloneDir Directory in which a single-member group keeps its state across restarts. Setting it implies
 *     standalone, unless that is false. Only for development. Spring tests keep their state in memory instead.
 */
@ConfigurationProperties("reactor-raft")
record StandaloneProperties(
        @DefaultValue("false") boolean standalone, @Nullable String standaloneDir) {}
