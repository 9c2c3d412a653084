/**
 * A WebFlux application whose instances share a leader, a scheduled job, a lock, a counter and a message board. Begin
 * with {@code LeadershipApplication}.
 */
@NullMarked
package io.reactorraft.examples.leadership;

import org.jspecify.annotations.NullMarked;
