package io.reactorraft.spring.boot.internal.discovery;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Puts {@code reactor-raft.standalone} into the configuration metadata, so that IDEs can complete and explain it. The
 * starter does not take the value from this record, because its conditions need the value before properties are bound.
 *
 * @param standalone Whether to run as a single-member group without a port or data directory, regardless of other
 *     properties. Only for development and tests, because every instance with this property is a leader.
 */
@ConfigurationProperties("reactor-raft")
record StandaloneProperties(@DefaultValue("false") boolean standalone) {}
