/**
 * Sends the requests of a {@code ClientCommand} to a cluster over HTTP. Begin with {@code Endpoints}, which tries the
 * members. {@code ClientSecurity} has TLS and the token, and {@code ResumedStream} follows events.
 */
@NullMarked
package io.reactorraft.server.cli.remote;

import org.jspecify.annotations.NullMarked;
