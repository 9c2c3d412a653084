package io.reactorraft.spring.boot.internal.form;

import io.reactorraft.rsocket.TlsManagers;
import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import io.reactorraft.spring.boot.internal.properties.RaftProperties;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslStoreBundle;

/** The keys and authorities of the SSL bundle that {@code reactor-raft.ssl.bundle} names. */
public final class BundleManagers {
    public static final String BUNDLE = "reactor-raft.ssl.bundle";

    private BundleManagers() {}

    /** For a member, which needs a key and authorities of its own. Follows a bundle that is renewed. */
    public static Supplier<TlsManagers> ofMember(SslBundles bundles, String name) {
        return follow(bundles, name, bundle -> managers(requireMember(name, bundle)));
    }

    /** For a client, which needs a key only if the servers ask for one, and may trust the authorities of the Java runtime. */
    public static Supplier<TlsManagers> ofClient(SslBundles bundles, String name) {
        return follow(bundles, name, BundleManagers::managers);
    }

    /** The name of the bundle; null: connections are plain text. */
    public static @Nullable String name(RaftProperties properties) {
        String name = properties.ssl().bundle();
        return name == null || name.equalsIgnoreCase("false") ? null : name.trim();
    }

    private static Supplier<TlsManagers> follow(
            SslBundles bundles, String name, Function<SslBundle, TlsManagers> read) {
        AtomicReference<TlsManagers> current = new AtomicReference<>(read.apply(bundle(bundles, name)));
        bundles.addBundleUpdateHandler(name, renewed -> current.set(read.apply(renewed)));
        return current::get;
    }

    private static SslBundle bundle(SslBundles bundles, String name) {
        try {
            return bundles.getBundle(name);
        } catch (NoSuchSslBundleException unknown) {
            throw new InvalidRaftPropertyException(
                    BUNDLE,
                    "there is no SSL bundle named '" + name + "'",
                    "Define the bundle under spring.ssl.bundle, or correct the name.",
                    unknown);
        }
    }

    /** Without a trust store, Java trusts every public authority, and anybody can have a certificate of one. */
    @SuppressWarnings("ReferenceEquality") // the same object is meant
    private static SslBundle requireMember(String name, SslBundle bundle) {
        SslStoreBundle stores = bundle.getStores();
        if (stores != SslStoreBundle.NONE && stores.getTrustStore() == null) {
            throw InvalidRaftPropertyException.of(
                    BUNDLE,
                    "the SSL bundle '" + name + "' does not say which authorities the members trust",
                    "Add a trust store to the bundle, for instance spring.ssl.bundle.pem." + name
                            + ".truststore.certificate, with the authority that issues the members' certificates.");
        }
        if (stores != SslStoreBundle.NONE && !hasKey(stores.getKeyStore())) {
            throw InvalidRaftPropertyException.of(
                    BUNDLE,
                    "the SSL bundle '" + name + "' has no private key, so no other member would accept this one",
                    "Add this member's certificate and key to the bundle, for instance as spring.ssl.bundle.pem." + name
                            + ".keystore.certificate and spring.ssl.bundle.pem." + name + ".keystore.private-key.");
        }
        return bundle;
    }

    private static TlsManagers managers(SslBundle bundle) {
        return new TlsManagers(
                bundle.getManagers().getKeyManagerFactory(),
                bundle.getManagers().getTrustManagerFactory(),
                given(bundle.getOptions().getEnabledProtocols()),
                given(bundle.getOptions().getCiphers()));
    }

    private static boolean hasKey(@Nullable KeyStore keys) {
        if (keys == null) {
            return false;
        }
        try {
            for (String alias : Collections.list(keys.aliases())) {
                if (keys.isKeyEntry(alias)) {
                    return true;
                }
            }
            return false;
        } catch (KeyStoreException unread) {
            return true; // its use says why
        }
    }

    private static List<String> given(String @Nullable [] options) {
        return options == null ? List.of() : List.of(options);
    }
}
