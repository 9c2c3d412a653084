package io.reactorraft.rsocket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.rsocket.internal.tls.CertificateNames;
import io.reactorraft.rsocket.internal.tls.Reloaded;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.internal.HostPort;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * Mutual TLS between members. To renew a certificate, replace its files (see {@link Reloaded}).
 *
 * <p>The {@linkplain CertificateNames names in a certificate} are checked in the transport's own handshake, because only that handshake
 * contains the claimed member id. Files are read on a scheduler that may block. Any thread may call the methods.
 */
final class Tls {

    private static final Duration CLOSE_NOTIFY_FLUSH = Duration.ofMillis(500);

    private final RSocketTransportConfig config;
    private final List<String> serviceNames;
    private final @Nullable StoredTls stored;
    private final Reloaded<TlsSource.Contexts> contexts;

    /** Sets up TLS. {@code serviceNames} are the DNS names of the service that the members belong to, or empty with fixed members. */
    Tls(TlsSource source, RSocketTransportConfig config, List<String> serviceNames) {
        this.serviceNames = serviceNames;
        this.config = config;
        this.stored = source instanceof StoredTls listed ? listed : null;
        contexts = new Reloaded<>(source);
    }

    /** Completes once the keys and certificates have been read, and fails if they are unusable. */
    Mono<Void> ready() {
        return contexts.first()
                .then()
                .onErrorMap(unusable -> new StartRefusedException(
                        StartRefusedException.Kind.CERTIFICATE, unusable.getMessage() + ": mend the files", unusable));
    }

    boolean acceptsPlainText() {
        return config.plainTextPeers();
    }

    Disposable watch() {
        return contexts.watch();
    }

    /** Adds TLS to an inbound channel. Call it only after {@link #ready} has completed. */
    void guardAccepted(Channel channel) {
        SslContext context = contexts.now().server();
        if (acceptsPlainText()) {
            channel.pipeline().addFirst("raft-tls-or-not", new OptionalSslHandler(context) {
                @Override
                protected SslHandler newSslHandler(ChannelHandlerContext called, SslContext used) {
                    SslHandler handler = limited(used.newHandler(called.alloc()));
                    addGate(handler, channel, called.name());
                    return handler;
                }
            });
        } else {
            addFirst(context.newHandler(channel.alloc()), channel);
        }
    }

    /** Adds TLS to an outbound channel. Call it only after {@link #ready} has completed. */
    void guardDialled(Channel channel, HostPort target) {
        SslHandler handler = contexts.now().client().newHandler(channel.alloc(), target.host(), target.port());
        SSLParameters parameters = handler.engine().getSSLParameters();
        // The transport's handshake checks the certificate's names instead, because it also accepts a member id.
        parameters.setEndpointIdentificationAlgorithm("");
        handler.engine().setSSLParameters(parameters);
        addFirst(handler, channel);
    }

    private void addFirst(SslHandler handler, Channel channel) {
        channel.pipeline().addFirst("raft-tls", limited(handler));
        addGate(handler, channel, "raft-tls");
    }

    private void addGate(SslHandler handler, Channel channel, String after) {
        if (stored != null) {
            channel.pipeline().addAfter(after, "raft-trust", new TrustGate(handler, stored::trusts));
        }
    }

    /**
     * Whether the peer's certificate names the member id, the cluster's DNS name, or the host name in one of the addresses. A
     * certificate that all members share or that the store lists, and permitted plain-text peers, always pass.
     */
    boolean proves(FrameConnection connection, String id, List<String> addresses) {
        if (!connection.isSecured()) {
            return acceptsPlainText();
        }
        CertificateNames shown = namesOf(connection);
        return shown != null
                && (stored != null
                        || shown.coverId(id)
                        || isSharedWithUs(shown, connection)
                        || serviceNames.stream().anyMatch(name -> config.accepts(shown, name))
                        || addresses.stream()
                                .anyMatch(address -> config.accepts(
                                        shown, HostPort.split(address).host())));
    }

    /** A trusted certificate with the very names of our own can already speak for this member, so no check of names would stop it. */
    private static boolean isSharedWithUs(CertificateNames shown, FrameConnection connection) {
        X509Certificate own = connection.ownCertificate();
        return own != null && !shown.isEmpty() && shown.equals(CertificateNames.of(own));
    }

    private SslHandler limited(SslHandler handler) {
        handler.setHandshakeTimeoutMillis(config.handshakeTimeout().toMillis());
        handler.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_FLUSH.toMillis());
        return handler;
    }

    /** Returns the names in the peer's certificate, or null if the peer presented none. */
    static @Nullable CertificateNames namesOf(FrameConnection connection) {
        X509Certificate shown = connection.peerCertificate();
        return shown == null ? null : CertificateNames.of(shown);
    }
}
