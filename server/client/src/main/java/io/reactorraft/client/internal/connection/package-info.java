/** One connection to one server, with TLS, the token and keepalives. {@code Dialler} makes a {@code Connection}. */
@NullMarked
package io.reactorraft.client.internal.connection;

import org.jspecify.annotations.NullMarked;
