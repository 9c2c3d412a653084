/**
 * Authenticates and authorises clients in the same way on every port, with TLS, tokens, client certificates and roles.
 * Begin with {@code Access}.
 */
@NullMarked
package io.reactorraft.server.access;

import org.jspecify.annotations.NullMarked;
