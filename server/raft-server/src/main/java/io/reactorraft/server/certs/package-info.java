/**
 * Issues certificates for the members of one cluster, for operators without an authority of their own. Begin with
 * {@code CertificateAuthority}.
 */
@NullMarked
package io.reactorraft.server.certs;

import org.jspecify.annotations.NullMarked;
