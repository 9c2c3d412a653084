/**
 * Reads keys and certificates from PEM files, makes certificates, and explains a failed TLS handshake. Start reading at {@code PemFile}.
 *
 * <p>Files are read on threads that may block. {@code Credentials} uses {@code PemFile} and {@code PrivateKeys}, and the connections use
 * {@code TlsReasons}.
 */
@NullMarked
package io.reactorraft.rsocket.internal.tls;

import org.jspecify.annotations.NullMarked;
