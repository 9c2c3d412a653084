/** Reaches what the coordination keeps to itself. */
@NullMarked
package io.reactorraft.coordination;

import org.jspecify.annotations.NullMarked;
