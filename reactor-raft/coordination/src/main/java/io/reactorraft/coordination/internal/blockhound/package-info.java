/** Tells BlockHound which calls of the coordination may block. */
@NullMarked
package io.reactorraft.coordination.internal.blockhound;

import org.jspecify.annotations.NullMarked;
