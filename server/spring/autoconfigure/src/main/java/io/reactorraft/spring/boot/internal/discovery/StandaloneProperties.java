package io.reactorraft.spring.boot.internal.discovery;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Puts {@code reactor-raft.standalone} into the configuration metadata, so that IDEs can complete and explain it. The
 * starter does not take the value from this record, because its conditions need the value before properties are bound.
 *
 * @param standalone Whether this instance is a group of one, without port or directory, whatever else is set. For laptops and tests:
 *     every instance with this property leads.
 */
@ConfigurationProperties("reactor-raft")
record StandaloneProperties(@DefaultValue("false") boolean standalone) {}
