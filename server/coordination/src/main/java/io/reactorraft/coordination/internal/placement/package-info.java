/**
 * Moves each leadership to an instance that can run its jobs, if the instances of a group have different jobs. Begin
 * with {@code JobPlacement}. These types are public for the Spring Boot starter, and not for applications.
 */
@NullMarked
package io.reactorraft.coordination.internal.placement;

import org.jspecify.annotations.NullMarked;
