/**
 * One connection to one server, with TLS, the token and keepalives. Begin with {@code Dialler}, which makes a
 * {@code Connection}.
 */
@NullMarked
package io.reactorraft.client.internal.connection;

import org.jspecify.annotations.NullMarked;
