/**
 * The access of a process to the state of the coordination, in a replica of its own or on servers. Begin with
 * {@code Backend}. These types are public for the server and its client, and not for applications.
 */
@NullMarked
package io.reactorraft.coordination.internal.backend;

import org.jspecify.annotations.NullMarked;
