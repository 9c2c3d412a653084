/**
 * A group that looks after itself, in an application. {@code DiscoveryProperties} become a builder in
 * {@code DiscoveredNode}. {@code GroupEvents} publishes each bootstrap, and {@code DiscoveryReport} tells health and
 * the actuator what the instance waits for. Begin with {@code DiscoveredNode}.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.discovery;

import org.jspecify.annotations.NullMarked;
