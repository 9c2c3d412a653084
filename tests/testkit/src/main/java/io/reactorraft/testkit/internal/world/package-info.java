/** What all simulations share: virtual time, chance, the network, disks, and the checks of safety. */
@NullMarked
package io.reactorraft.testkit.internal.world;

import org.jspecify.annotations.NullMarked;
