/** Places in a group's log, from which {@code RaftNode.committed} goes on, and what a subscriber is told if it cannot. */
@NullMarked
package io.reactorraft.stream;

import org.jspecify.annotations.NullMarked;
