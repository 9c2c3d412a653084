/** A state machine that consists of an immutable state and one function. Begin with {@code PureMachine}. */
@NullMarked
package io.reactorraft.machine;

import org.jspecify.annotations.NullMarked;
