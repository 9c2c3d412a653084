/**
 * The parts that all simulations share: virtual time, chance, the network, disks, and the checks of safety. Begin with
 * {@code VirtualTime}.
 */
@NullMarked
package io.reactorraft.testkit.internal.world;

import org.jspecify.annotations.NullMarked;
