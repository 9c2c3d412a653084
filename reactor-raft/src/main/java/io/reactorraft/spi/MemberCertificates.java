package io.reactorraft.spi;

import com.google.protobuf.ByteString;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * Lets the members of a group authenticate each other through their {@link GroupStore}. Each instance keeps its private key in memory, and
 * stores the fingerprint of its certificate. So whoever can write to the store can connect, and nobody else can. Any thread may call the
 * methods.
 */
public interface MemberCertificates {

    /** Emits new credentials: a certificate with its private key, in a form that only the transport reads. */
    Mono<ByteString> create();

    /** Returns the hash that identifies the certificate of these credentials. Never blocks. */
    ByteString fingerprint(ByteString credentials);

    /**
     * Sets the credentials for new connections. The node calls this before {@link Transport#start}, and again from time to time. Never blocks.
     *
     * @param isTrusted emits whether the certificate with this fingerprint belongs to an instance. Exchange nothing with a peer before that
     */
    void use(ByteString credentials, Function<ByteString, Mono<Boolean>> isTrusted);
}
