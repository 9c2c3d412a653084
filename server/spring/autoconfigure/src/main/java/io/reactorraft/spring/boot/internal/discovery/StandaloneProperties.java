package io.reactorraft.spring.boot.internal.discovery;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Describes the property to editors. The conditions read it before anything is bound.
 *
 * @param standalone Whether this instance is a group of one, without port or directory, whatever else is set. For laptops and tests:
 *     every instance with this property leads.
 */
@ConfigurationProperties("reactor-raft")
record StandaloneProperties(@DefaultValue("false") boolean standalone) {}
