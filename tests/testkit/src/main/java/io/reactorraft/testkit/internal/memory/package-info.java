/** Stores and a network in memory, which stand in for the real ones. */
@NullMarked
package io.reactorraft.testkit.internal.memory;

import org.jspecify.annotations.NullMarked;
