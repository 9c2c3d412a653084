/** What the simulation needs of the coordination and users do not: a door to its hidden parts, which is why it stands in its package. */
@NullMarked
package io.reactorraft.coordination;

import org.jspecify.annotations.NullMarked;
