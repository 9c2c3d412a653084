/**
 * The operations, answers and errors that both protocols of the server share. Begin with {@code Operations}.
 * {@code Documents} writes the answers, and {@code Problems} turns errors into problem documents. This package knows
 * neither HTTP nor RSocket.
 */
@NullMarked
package io.reactorraft.server.api;

import org.jspecify.annotations.NullMarked;
