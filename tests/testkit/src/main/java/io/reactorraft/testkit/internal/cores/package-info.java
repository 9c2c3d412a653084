/** Simulates bare cores, without the runtime. Begin with {@code CoreGroup}. */
@NullMarked
package io.reactorraft.testkit.internal.cores;

import org.jspecify.annotations.NullMarked;
