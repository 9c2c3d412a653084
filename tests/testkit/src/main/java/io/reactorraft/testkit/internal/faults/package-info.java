/** Chooses the faults of a simulation, evenly or in phases, and causes them in an {@code Arena}. */
@NullMarked
package io.reactorraft.testkit.internal.faults;

import org.jspecify.annotations.NullMarked;
