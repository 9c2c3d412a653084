/** The shared map, as the application calls it on any thread. Begin with {@code LocalMap}. */
@NullMarked
package io.reactorraft.coordination.internal.map;

import org.jspecify.annotations.NullMarked;
