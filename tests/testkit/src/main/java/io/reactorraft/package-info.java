/**
 * Lets the test kit start a node on threads and clocks of its own, for which these classes must be in the engine's
 * package. Begin with {@code VirtualNode}.
 */
@NullMarked
package io.reactorraft;

import org.jspecify.annotations.NullMarked;
