package io.reactorraft.server.cli.remote;

import io.reactorraft.rsocket.internal.tls.CertificateNames;
import io.reactorraft.rsocket.internal.tls.Credentials;
import io.reactorraft.rsocket.internal.tls.TlsFailure;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.RequestFailedException;
import io.reactorraft.server.cli.options.ClientOptions;
import io.reactorraft.server.text.SavedText;
import io.reactorraft.server.text.SettingText;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The credentials that a command presents to members, and the authorities by which it verifies them.
 *
 * @param authorization the header of this name; null: there is none
 */
record ClientSecurity(@Nullable String authorization, SSLContext tls) {

    private static final int MAX_TOKEN_BYTES = 8 << 10;

    /** As the flags say; files that cannot be used are wrong usage. */
    static ClientSecurity of(ClientOptions options) {
        try {
            Path tokenFile = options.tokenFile;
            String authorization = tokenFile == null ? null : "Bearer " + token(tokenFile);
            // Even a command that begins without TLS may learn of a member at https://.
            return new ClientSecurity(
                    authorization,
                    asksForTls(options) ? usableTls(options) : new DeferredTls(() -> usableTls(options)));
        } catch (IllegalArgumentException unusable) {
            throw new RequestFailedException(ExitCode.USAGE, String.valueOf(unusable.getMessage()));
        }
    }

    private static boolean asksForTls(ClientOptions options) {
        return options.authorities != null
                || options.certificate != null
                || options.key != null
                || options.endpoints.toLowerCase(Locale.ROOT).contains("https");
    }

    private static SSLContext usableTls(ClientOptions options) {
        try {
            return tls(options);
        } catch (IOException | GeneralSecurityException unusable) {
            throw new RequestFailedException(ExitCode.USAGE, String.valueOf(unusable.getMessage()));
        }
    }

    private static String token(Path file) {
        String token = SettingText.clean(
                SavedText.read(file, MAX_TOKEN_BYTES).lines().findFirst().orElse(""));
        String remark = SettingText.remark(token);
        if (!remark.isEmpty() || !token.matches("[!-~]+")) {
            throw new IllegalArgumentException("--token-file " + file + ": the first line is no token"
                    + (remark.isEmpty() ? ": a token has only visible ASCII characters, and no spaces" : remark));
        }
        return token;
    }

    private static SSLContext tls(ClientOptions options) throws IOException, GeneralSecurityException {
        KeyManager[] own = null;
        if (options.certificate != null && options.key != null) {
            own = own(Credentials.read(options.certificate, options.key, options.keyPassword));
        } else if (options.certificate != null || options.key != null) {
            throw new IllegalArgumentException("--tls-cert and --tls-key belong together");
        }
        KeyStore authorities = null;
        if (options.authorities != null) {
            authorities = emptyStore();
            for (X509Certificate each : Credentials.authorities(options.authorities)) {
                authorities.setCertificateEntry("ca" + authorities.size(), each);
            }
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(authorities); // null: those that Java knows
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                own,
                new TrustManager[] {new StrictNames((X509ExtendedTrustManager) trust.getTrustManagers()[0])},
                null);
        return context;
    }

    private static KeyManager[] own(Credentials credentials) throws IOException, GeneralSecurityException {
        List<X509Certificate> chain = credentials.chain();
        KeyStore store = emptyStore();
        store.setKeyEntry("own", credentials.key(), new char[0], chain.toArray(X509Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        return keys.getKeyManagers();
    }

    /** The store never leaves the memory. PKCS12 would spend thousands of rounds of hashing on its empty password. */
    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }

    /** Without the token. */
    @Override
    public String toString() {
        return "ClientSecurity";
    }

    /** Why no handshake came about, so that nothing was sent; null where this is another failure. */
    static @Nullable String refusal(IOException failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof SSLHandshakeException) {
                String reason = TlsFailure.reason(each);
                return reason.contains("authority") ? reason + "; --tls-ca names a file with the one that has" : reason;
            }
        }
        return null;
    }

    /** Java lets a common name, or a wildcard within a name, stand for a host; RFC 9525 does not. */
    private static final class StrictNames extends X509ExtendedTrustManager {

        private final X509ExtendedTrustManager trust;

        StrictNames(X509ExtendedTrustManager trust) {
            this.trust = trust;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            trust.checkServerTrusted(chain, type, engine);
            CertificateNames names = CertificateNames.of(chain[0]);
            if (!names.coverHost(engine.getPeerHost())) {
                throw new CertificateException(
                        "the certificate is not for " + engine.getPeerHost() + ", but for " + names);
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("nobody asks like this, for a host is not checked");
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkServerTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("a command has no clients");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return trust.getAcceptedIssuers();
        }
    }
}
