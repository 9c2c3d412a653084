/**
 * Positions in a group's log, from which {@code RaftNode.committed} resumes. Begin with {@code Position}. A subscriber
 * receives a {@code GapException} if the exact sequence of commands after its position is not available.
 */
@NullMarked
package io.reactorraft.stream;

import org.jspecify.annotations.NullMarked;
