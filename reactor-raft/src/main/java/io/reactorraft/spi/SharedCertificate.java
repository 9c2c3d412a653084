package io.reactorraft.spi;

import com.google.protobuf.ByteString;
import reactor.core.publisher.Mono;

/**
 * Lets the members of a group authenticate each other with one certificate, which the node keeps in its {@link GroupStore}. Whoever can
 * read the store can then connect, and nobody else can. Any thread may call the methods.
 */
public interface SharedCertificate {

    /** Emits a new certificate with its private key, in a form that only the transport reads. */
    Mono<ByteString> create();

    /** Sets the certificate for new connections. The node calls this before {@link Transport#start}, and again from time to time. Never blocks. */
    void use(ByteString certificate);
}
