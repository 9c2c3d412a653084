/**
 * The shared map, as the application calls it on any thread. Begin with {@code LocalMap}. {@code ChangeBacklog} keeps
 * the events for one subscriber, and {@code Registrations} keeps keys for as long as this process lives.
 */
@NullMarked
package io.reactorraft.coordination.internal.map;

import org.jspecify.annotations.NullMarked;
