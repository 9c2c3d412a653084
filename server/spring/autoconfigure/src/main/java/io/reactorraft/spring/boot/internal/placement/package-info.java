/**
 * Moves each leadership to an instance that can run its jobs, if the instances of a group have different jobs. Begin
 * with {@code JobPlacement}.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.placement;

import org.jspecify.annotations.NullMarked;
