package io.reactorraft.internal.groupstore;

import com.google.protobuf.ByteString;
import io.reactorraft.spi.SharedCertificate;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * Keeps the members' certificate in the store. The first instance that finds none creates it, and all instances read it again from time to
 * time. So they agree again after an operator has deleted it to replace it, or a failover has lost it.
 *
 * <p>One object outlives the memberships of an instance.
 *
 * <p><b>Threads.</b> Runs on the control queue.
 */
public final class StoredCertificate {

    static final String NAME = "certificate";

    /** For so long, members may differ in their certificate, and cannot open new connections to each other. */
    static final Duration PAUSE = Duration.ofSeconds(10);

    private final StoreCalls calls;
    private @Nullable ByteString certificate;

    StoredCertificate(StoreCalls calls) {
        this.calls = calls;
    }

    /** Gives the transport what was read last, so that a later membership needs no answer of the store. False if nothing was read yet. */
    public boolean handTo(SharedCertificate transport) {
        ByteString known = certificate;
        if (known != null) {
            transport.use(known);
        }
        return known != null;
    }

    /** Reads the certificate, or else creates it, and gives it to the transport. */
    public Mono<Void> refresh(SharedCertificate transport) {
        Mono<ByteString> created = Mono.defer(transport::create)
                .publishOn(calls.context().control())
                .flatMap(made -> calls.create(NAME, made))
                .then(read(transport)); // another instance may have been first
        return read(transport)
                .switchIfEmpty(created)
                .switchIfEmpty(
                        Mono.error(() -> new IllegalStateException("the certificate is gone right after its write")))
                .then();
    }

    /** Keeps the transport up to date. The calls for the lease report a store that fails, so errors are dropped here. */
    public Disposable follow(SharedCertificate transport) {
        return Mono.defer(() -> calls.context().pause(PAUSE))
                .then(refresh(transport).onErrorComplete())
                .repeat()
                .onErrorComplete() // the node's threads have ended
                .subscribe();
    }

    private Mono<ByteString> read(SharedCertificate transport) {
        return Mono.defer(() -> calls.read(NAME))
                .map(row -> RecordEnvelope.open(NAME, row.value()))
                .doOnNext(stored -> {
                    certificate = stored;
                    handTo(transport);
                });
    }
}
