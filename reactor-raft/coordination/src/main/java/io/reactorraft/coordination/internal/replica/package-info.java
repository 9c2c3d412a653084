/**
 * The replica of this process as a {@code Backend}. Begin with {@code ReplicaBackend}. {@code Views} and
 * {@code SessionFeeds} pass on what the apply thread does, and {@code SessionExpiry} ends the sessions of processes
 * that are gone. {@code KeyExpiry} ends keys.
 *
 * <p>{@code RulesGate} holds new kinds of commands back until all members know them.
 */
@NullMarked
package io.reactorraft.coordination.internal.replica;

import org.jspecify.annotations.NullMarked;
