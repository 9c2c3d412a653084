/**
 * Places in a group's log, from which {@code RaftNode.committed} goes on. Begin with {@code Position}. A subscriber
 * gets a {@code GapException} if the commands after its position cannot be delivered exactly.
 */
@NullMarked
package io.reactorraft.stream;

import org.jspecify.annotations.NullMarked;
