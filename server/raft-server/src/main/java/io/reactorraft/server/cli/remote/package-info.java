/**
 * How a {@code ClientCommand} asks a cluster over HTTP. {@code Endpoints} tries the members, {@code ClientSecurity} has TLS and the
 * token, and {@code ResumedStream} follows events.
 */
@NullMarked
package io.reactorraft.server.cli.remote;

import org.jspecify.annotations.NullMarked;
