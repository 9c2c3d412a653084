/** Gives the scripts access to hidden parts of the core. That is why these classes are in the core's package. */
@NullMarked
package io.reactorraft.core;

import org.jspecify.annotations.NullMarked;
