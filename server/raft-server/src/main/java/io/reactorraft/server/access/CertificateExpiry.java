package io.reactorraft.server.access;

import io.reactorraft.rsocket.TlsFiles;
import io.reactorraft.rsocket.internal.tls.Credentials;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Tells when the certificates of a server expire, and warns a month before, once a day. */
public final class CertificateExpiry {

    private static final Logger LOG = LoggerFactory.getLogger(CertificateExpiry.class);

    private static final Duration POLL_INTERVAL = Duration.ofMinutes(1);
    private static final Duration WARN_BEFORE = Duration.ofDays(30);
    private static final Duration WARN_EVERY = Duration.ofDays(1);

    private final SecurityFiles files;
    private final BiConsumer<String, Instant> told;
    private Instant nextWarning = Instant.MIN;

    CertificateExpiry(SecurityFiles files, BiConsumer<String, Instant> told) {
        this.files = files;
        this.told = told;
    }

    /**
     * Checks the certificates periodically, until it is cancelled. {@code told} gets the port and the time of expiry.
     * Never fails.
     */
    public static Mono<Void> watch(SecurityFiles files, BiConsumer<String, Instant> told) {
        CertificateExpiry expiry = new CertificateExpiry(files, told);
        return Flux.interval(Duration.ZERO, POLL_INTERVAL, RaftSchedulers.blocking())
                .onBackpressureDrop()
                .doOnNext(tick -> expiry.check(Instant.now()))
                .then()
                .onErrorComplete(); // stopped before it began
    }

    /** Reads the certificates, so it may block. Returns whether it warned. */
    boolean check(Instant now) {
        TlsFiles peers = files.peers();
        SecurityFiles.ClientTls clients = files.clients();
        Instant end = Instant.MAX;
        if (peers != null) {
            end = earlier(end, tell("peer", () -> Credentials.read(peers)));
        }
        if (clients != null) {
            end = earlier(end, tell("http", clients::credentials));
        }
        boolean warns = end.isBefore(now.plus(WARN_BEFORE)) && !now.isBefore(nextWarning);
        if (warns) {
            nextWarning = now.plus(WARN_EVERY);
            LOG.warn(
                    "A certificate of this member, or of its authority, {} on {}: replace its file",
                    end.isBefore(now) ? "has expired" : "expires",
                    end);
        }
        return warns;
    }

    private interface Reader {
        Credentials read() throws IOException;
    }

    private static Instant earlier(Instant one, Instant other) {
        return one.isBefore(other) ? one : other;
    }

    private Instant tell(String port, Reader reader) {
        try {
            Instant end = reader.read().end();
            told.accept(port, end);
            return end;
        } catch (IOException unusable) { // whoever uses the file says so
            return Instant.MAX;
        }
    }
}
