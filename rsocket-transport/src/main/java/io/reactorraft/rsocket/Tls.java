package io.reactorraft.rsocket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.spi.HostPort;
import io.reactorraft.spi.StartRefusedException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * Mutual TLS between members. A certificate is renewed by replacing its files: see {@link Reloaded}.
 *
 * <p>Who a certificate belongs to is judged in the handshake of ours ({@link CertificateNames}), since only that tells which
 * member is claimed. Files are read on a scheduler that may block; everything else may be called from any thread.
 */
final class Tls {

    private static final Duration CLOSE_NOTIFY_FLUSH = Duration.ofMillis(500);

    private final RSocketTransportConfig config;
    private final List<String> serviceNames;
    private final Reloaded<TlsSource.Contexts> contexts;

    /** {@code serviceNames}: of the service whose instances the members are; empty if the group has fixed members. */
    Tls(TlsSource source, RSocketTransportConfig config, List<String> serviceNames) {
        this.serviceNames = serviceNames;
        this.config = config;
        contexts = new Reloaded<>(source);
    }

    /** Completes once the files were read; an error where they cannot be used. */
    Mono<Void> ready() {
        return contexts.first()
                .then()
                .onErrorMap(unusable -> new StartRefusedException(
                        StartRefusedException.Kind.CERTIFICATE, unusable.getMessage() + ": mend the files", unusable));
    }

    /** Looks for replaced files until disposed of. */
    Disposable watch() {
        return contexts.watch();
    }

    /** Guards a channel that was accepted. After {@link #ready}. */
    void guardAccepted(Channel channel) {
        SslContext context = contexts.now().server();
        if (config.plainTextPeers()) {
            channel.pipeline().addFirst("raft-tls-or-not", new OptionalSslHandler(context) {
                @Override
                protected SslHandler newSslHandler(ChannelHandlerContext called, SslContext used) {
                    return limited(used.newHandler(called.alloc()));
                }
            });
        } else {
            channel.pipeline().addFirst("raft-tls", limited(context.newHandler(channel.alloc())));
        }
    }

    /** Guards a channel that we dialled. After {@link #ready}. */
    void guardDialled(Channel channel, HostPort target) {
        SslHandler handler = contexts.now().client().newHandler(channel.alloc(), target.host(), target.port());
        SSLParameters parameters = handler.engine().getSSLParameters();
        // The names of the certificate are checked in our own handshake: an id counts as well as a host.
        parameters.setEndpointIdentificationAlgorithm("");
        handler.engine().setSSLParameters(parameters);
        channel.pipeline().addFirst("raft-tls", limited(handler));
    }

    /**
     * Whether the other side of a connection shows that it is who it says: by a certificate that names the id, the service, or the host of one of
     * the addresses.
     */
    boolean proves(FrameConnection connection, String id, List<String> addresses) {
        if (config.plainTextPeers() && !connection.isSecured()) {
            return true;
        }
        CertificateNames shown = namesOf(connection);
        return shown != null
                && (shown.coverId(id)
                        || serviceNames.stream().anyMatch(name -> config.accepts(shown, name))
                        || addresses.stream()
                                .anyMatch(address -> config.accepts(
                                        shown, HostPort.split(address).host())));
    }

    private SslHandler limited(SslHandler handler) {
        handler.setHandshakeTimeoutMillis(config.handshakeTimeout().toMillis());
        handler.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_FLUSH.toMillis());
        return handler;
    }

    /** Whom the certificate of the other side belongs to; null where there is none. */
    static @Nullable CertificateNames namesOf(FrameConnection connection) {
        X509Certificate shown = connection.peerCertificate();
        return shown == null ? null : CertificateNames.of(shown);
    }
}
