package io.reactorraft.server.access;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.util.AttributeKey;
import io.reactorraft.rsocket.internal.tls.CertificateNames;
import io.reactorraft.rsocket.internal.tls.Credentials;
import io.reactorraft.rsocket.internal.tls.Reloaded;
import io.reactorraft.server.access.SecurityFiles.ClientTls;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * TLS 1.3 or 1.2 towards clients. Certificates are renewed by replacing their files; connections that stand are kept. Channels are
 * guarded on their event loops.
 */
final class ServerTls {

    /** A client that has not shown itself by then is cut off. */
    static final Duration HANDSHAKE = Duration.ofSeconds(10);

    /** Kinds of keys that BoringSSL can use. Java's TLS also knows RSASSA-PSS and EdDSA. */
    private static final Set<String> NATIVE_KEYS = Set.of("EC", "RSA");

    /** Those that Java allows, too. BoringSSL does not read the settings of {@code java.security}. */
    private static final List<String> NATIVE_CIPHERS = List.of(
            "TLS_AES_128_GCM_SHA256",
            "TLS_AES_256_GCM_SHA384",
            "TLS_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

    /** The common name of a client's certificate. */
    private static final AttributeKey<String> CLIENT = AttributeKey.valueOf(ServerTls.class, "client");

    private final Reloaded<SslContext> contexts;
    private final boolean optional;

    ServerTls(ClientTls files, boolean optional) {
        this.optional = optional;
        this.contexts = new Reloaded<>(new Files(files));
    }

    /** The files as the source of contexts. */
    record Files(ClientTls files) implements Reloaded.Source<SslContext> {

        @Override
        public Object version() {
            return Reloaded.versionOf(
                    Stream.of(files.certificate(), files.key(), files.keyPassword(), files.authorities())
                            .filter(Objects::nonNull)
                            .toList());
        }

        @Override
        public SslContext make() throws IOException {
            return context(files);
        }

        @Override
        public SslContext makeAnew() throws IOException {
            files.credentials().requireValid();
            return make();
        }

        @Override
        public String toString() {
            return "the certificate in " + files.certificate();
        }
    }

    /** What the files say; may block. */
    static SslContext context(ClientTls files) throws IOException {
        Credentials own = files.credentials();
        Path authorities = files.authorities();
        SslProvider provider = provider(own.key(), authorities != null);
        try {
            SslContextBuilder builder = SslContextBuilder.forServer(
                            own.key(), own.chain().toArray(X509Certificate[]::new))
                    .protocols("TLSv1.3", "TLSv1.2")
                    .sslProvider(provider);
            if (provider == SslProvider.OPENSSL) {
                builder.ciphers(NATIVE_CIPHERS, SupportedCipherSuiteFilter.INSTANCE);
            }
            if (authorities != null) {
                builder.clientAuth(ClientAuth.OPTIONAL).trustManager(Credentials.authorities(authorities));
            }
            return builder.build();
        } catch (SSLException | IllegalArgumentException unusable) {
            throw new IOException(
                    "cannot use the certificate in " + files.certificate() + ": " + unusable.getMessage(), unusable);
        }
    }

    /**
     * BoringSSL needs less CPU for a small answer than Java's own TLS. It is used if this machine can load it and it can use the key.
     * It cannot check some keys of clients, so where clients have certificates, Java does.
     */
    static SslProvider provider(PrivateKey key, boolean clientsHaveCertificates) {
        return !clientsHaveCertificates && NATIVE_KEYS.contains(key.getAlgorithm()) && OpenSsl.isAvailable()
                ? SslProvider.OPENSSL
                : SslProvider.JDK;
    }

    Reloaded<SslContext> contexts() {
        return contexts;
    }

    /** Guards a channel before anything is read from it; {@code failed} is told why no handshake came about. */
    void guard(Channel channel, Consumer<Throwable> failed) {
        SslContext context = contexts.now();
        ChannelHandler handler = optional
                ? new OptionalSslHandler(context) {
                    @Override
                    protected SslHandler newSslHandler(ChannelHandlerContext called, SslContext used) {
                        return handler(used, called.channel());
                    }
                }
                : handler(context, channel);
        channel.pipeline().addFirst("raft-handshake", new Handshake(failed));
        channel.pipeline().addFirst("raft-tls", handler);
    }

    private static SslHandler handler(SslContext context, Channel channel) {
        SslHandler handler = context.newHandler(channel.alloc());
        handler.setHandshakeTimeoutMillis(HANDSHAKE.toMillis());
        return handler;
    }

    /** The common name in the client's certificate; null where it showed none. */
    static @Nullable String client(Channel channel) {
        return channel.attr(CLIENT).get();
    }

    /** Notes who the client is, and keeps a failed handshake from those behind, who would log it as their own. */
    private static final class Handshake extends ChannelInboundHandlerAdapter {

        private final Consumer<Throwable> failed;

        Handshake(Consumer<Throwable> failed) {
            this.failed = failed;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent handshake) {
                if (handshake.isSuccess()) {
                    context.channel().attr(CLIENT).set(name(context.channel()));
                } else if (!(handshake.cause()
                        instanceof ClosedChannelException)) { // so do load balancers look for life
                    failed.accept(handshake.cause());
                }
            }
            context.fireUserEventTriggered(event);
        }

        private static @Nullable String name(Channel channel) {
            SslHandler handler = channel.pipeline().get(SslHandler.class);
            try {
                List<String> names = CertificateNames.of(
                                (X509Certificate) handler.engine().getSession().getPeerCertificates()[0])
                        .commonNames();
                return names.size() == 1 ? names.get(0) : null;
            } catch (SSLPeerUnverifiedException none) {
                return null;
            }
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // nobody waits for the end of the connection
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (cause instanceof SSLException
                    || (cause instanceof DecoderException && cause.getCause() instanceof SSLException)) {
                context.close();
            } else {
                context.fireExceptionCaught(cause);
            }
        }
    }
}
