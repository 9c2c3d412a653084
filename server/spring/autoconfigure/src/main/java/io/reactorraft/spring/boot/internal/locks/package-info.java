/**
 * Watches the application's calls of its {@code Coordination}, for an early start, the meters of locks, and the shutdown's wait for
 * holders. Begin with {@code WatchedCoordination}.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.locks;

import org.jspecify.annotations.NullMarked;
