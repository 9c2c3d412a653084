/** Gives the simulation access to the nodes of a host. That is why this class is in the runtime's package. */
@NullMarked
package io.reactorraft.internal.node;

import org.jspecify.annotations.NullMarked;
