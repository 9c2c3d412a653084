/**
 * What a process needs to coordinate with others: a replica of its own, or a connection to servers. Public for the server and its client,
 * and not for applications.
 */
@NullMarked
package io.reactorraft.coordination.backend;

import org.jspecify.annotations.NullMarked;
