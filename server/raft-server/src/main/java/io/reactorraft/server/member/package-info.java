/**
 * One running member. Begin with {@code Server}, which puts the node, the store and the ports together, and runs the
 * periodic checks.
 */
@NullMarked
package io.reactorraft.server.member;

import org.jspecify.annotations.NullMarked;
