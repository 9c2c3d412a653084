/** A WebFlux application whose instances share a leader, a scheduled job, a lock and a counter. */
@NullMarked
package io.reactorraft.examples.leadership;

import org.jspecify.annotations.NullMarked;
