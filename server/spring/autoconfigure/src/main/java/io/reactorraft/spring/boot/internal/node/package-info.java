/**
 * The node of an application.
 *
 * <p>Properties become a node in {@code MemberAddresses}, {@code NodeConfig} and {@code NodeAssembly}.
 * {@code NodeRunner} opens the node, {@code EarlyStart} does so for a bean that waits, and {@code NodeReadiness} holds
 * the runners back. {@code NodeLifecycle} hands over at a shutdown, and {@code NodeEnding} handles a node that ends by
 * itself. Begin with {@code NodeAssembly}.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.node;

import org.jspecify.annotations.NullMarked;
