/** Tells BlockHound which calls of the engine may block. */
@NullMarked
package io.reactorraft.internal.blockhound;

import org.jspecify.annotations.NullMarked;
