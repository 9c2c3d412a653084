package io.reactorraft.client.internal.connection;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.reactorraft.rsocket.TlsManagers;
import io.reactorraft.rsocket.internal.tls.Credentials;
import io.reactorraft.rsocket.internal.tls.Reloaded;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The sources of the client's keys and certificates. Sources are called on threads that may block. */
public final class ClientTls {
    private static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

    private ClientTls() {}

    /**
     * PEM files, each of which may be left out.
     *
     * @param authorities null: those that Java knows
     */
    public record PemFiles(
            @Nullable Path authorities,
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable Path keyPassword) implements Reloaded.Source<SslContext> {
        public static final PemFiles NONE = new PemFiles(null, null, null, null);

        public PemFiles trusting(Path others) {
            return new PemFiles(others, certificate, key, keyPassword);
        }

        public PemFiles showing(Path ownCertificate, Path ownKey, @Nullable Path password) {
            return new PemFiles(authorities, ownCertificate, ownKey, password);
        }

        private List<Path> all() {
            return Stream.of(authorities, certificate, key, keyPassword)
                    .filter(Objects::nonNull)
                    .toList();
        }

        @Override
        public Object version() {
            return Reloaded.versionOf(all());
        }

        @Override
        public SslContext make() throws IOException {
            SslContextBuilder builder = builder();
            if (authorities != null) {
                builder.trustManager(Credentials.authorities(authorities));
            }
            if (certificate != null && key != null) {
                Credentials own =
                        Credentials.read(certificate, key, keyPassword).requireValid();
                builder.keyManager(own.key(), own.chain());
            }
            return builder.build();
        }

        @Override
        public String toString() {
            return "the TLS files " + all();
        }
    }

    /** The supplier answers the same object until there are new keys or certificates. */
    public static Reloaded.Source<SslContext> of(Supplier<TlsManagers> managers) {
        return new Reloaded.Source<>() {
            @Override
            public TlsManagers version() {
                return managers.get();
            }

            @Override
            public SslContext make() throws IOException {
                TlsManagers now = managers.get();
                return builder()
                        .keyManager(now.keys())
                        .trustManager(now.authorities())
                        .protocols(now.protocols().isEmpty() ? PROTOCOLS : now.protocols())
                        .ciphers(now.ciphers().isEmpty() ? null : now.ciphers())
                        .build();
            }

            @Override
            public String toString() {
                return "the certificates that the program gave";
            }
        };
    }

    /** {@link Dialler} compares the certificate with the host, since Netty does so only from 4.2 on, and less strictly. */
    private static SslContextBuilder builder() {
        return SslContextBuilder.forClient().sslProvider(SslProvider.JDK).protocols(PROTOCOLS);
    }
}
