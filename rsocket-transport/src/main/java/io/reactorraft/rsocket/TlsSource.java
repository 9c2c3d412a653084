package io.reactorraft.rsocket;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.reactorraft.rsocket.internal.tls.Credentials;
import io.reactorraft.rsocket.internal.tls.Reloaded;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** A source of keys and certificates. Called on threads that may block. */
interface TlsSource extends Reloaded.Source<TlsSource.Contexts> {

    /** The default TLS versions. */
    List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

    /** The TLS contexts for inbound and for outbound connections. */
    record Contexts(SslContext server, SslContext client) {}

    static TlsSource of(TlsFiles files) {
        return new TlsSource() {
            @Override
            public Object version() {
                return Reloaded.versionOf(
                        Stream.of(files.certificate(), files.key(), files.authorities(), files.keyPassword())
                                .filter(Objects::nonNull)
                                .toList());
            }

            @Override
            public Contexts make() throws IOException {
                return make(Credentials.read(files));
            }

            private Contexts make(Credentials own) throws IOException {
                X509Certificate[] chain = own.chain().toArray(X509Certificate[]::new);
                return contexts(
                        SslContextBuilder.forServer(own.key(), chain),
                        SslContextBuilder.forClient().keyManager(own.key(), chain),
                        builder -> builder.trustManager(own.authorities()).protocols(PROTOCOLS));
            }

            @Override
            public Contexts makeAnew() throws IOException {
                Credentials own = Credentials.read(files); // read only once, because the files may change
                own.requireValid();
                return make(own);
            }

            @Override
            public String toString() {
                return "the certificate in " + files.certificate();
            }
        };
    }

    /** Returns a source of in-memory keys and certificates. The supplier must return the same object until they change. */
    static TlsSource of(Supplier<TlsManagers> managers) {
        return new TlsSource() {
            @Override
            public TlsManagers version() {
                return managers.get();
            }

            @Override
            public Contexts make() throws IOException {
                TlsManagers now = managers.get();
                return contexts(
                        SslContextBuilder.forServer(now.keys()),
                        SslContextBuilder.forClient().keyManager(now.keys()),
                        builder -> builder.trustManager(now.authorities())
                                .protocols(now.protocols().isEmpty() ? PROTOCOLS : now.protocols())
                                .ciphers(now.ciphers().isEmpty() ? null : now.ciphers()));
            }

            @Override
            public String toString() {
                return "the certificate that the program gave";
            }
        };
    }

    /** Builds the server and client contexts with the same trusted CAs, protocols and ciphers. */
    default Contexts contexts(SslContextBuilder server, SslContextBuilder client, Consumer<SslContextBuilder> both)
            throws IOException {
        try {
            both.accept(server.clientAuth(ClientAuth.REQUIRE).sslProvider(SslProvider.JDK));
            both.accept(client.sslProvider(SslProvider.JDK));
            Contexts contexts = new Contexts(server.build(), client.build());
            // Creating an engine fails early if Java does not support a protocol or cipher.
            var _ = contexts.server.newEngine(ByteBufAllocator.DEFAULT);
            return contexts;
        } catch (SSLException | IllegalArgumentException unusable) {
            throw new IOException("cannot use " + this + ": " + unusable.getMessage(), unusable);
        }
    }
}
