/**
 * Judges peers, and this node by what peers say: copied data directories, other groups of the same name, two histories, a lost
 * majority, and whether this node must end.
 *
 * <p><b>Threads.</b> The transport's threads ask for verdicts. All else runs on the loop.
 *
 * <p><b>Shows.</b> {@code PeerWatch}, and {@code Departure}, which ends a node that does not belong.
 */
@NullMarked
package io.reactorraft.internal.peers;

import org.jspecify.annotations.NullMarked;
