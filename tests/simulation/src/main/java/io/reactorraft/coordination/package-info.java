/**
 * Gives the simulation access to hidden parts of the coordination. That is why these classes are in the coordination's
 * package.
 */
@NullMarked
package io.reactorraft.coordination;

import org.jspecify.annotations.NullMarked;
