/**
 * Locks, leaderships, jobs and a shared map for the instances of an application, kept by its own Raft group. Begin with {@link
 * io.reactorraft.coordination.Coordination}.
 *
 * <p>The packages below this one are not for applications. {@code LocalCoordination} puts their parts together.
 */
@NullMarked
package io.reactorraft.coordination;

import org.jspecify.annotations.NullMarked;
