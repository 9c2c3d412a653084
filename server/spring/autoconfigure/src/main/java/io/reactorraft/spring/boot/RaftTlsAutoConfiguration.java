package io.reactorraft.spring.boot;

import io.reactorraft.rsocket.RSocketTransport;
import io.reactorraft.rsocket.RSocketTransportConfig;
import io.reactorraft.rsocket.TlsManagers;
import io.reactorraft.spi.Transport;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Lazy;

/**
 * How members connect: encrypted with an SSL bundle of the application, or as its bean of type {@link RSocketTransportConfig} says,
 * or both.
 */
@AutoConfiguration(before = RaftAutoConfiguration.class, after = SslAutoConfiguration.class)
@ConditionalOnClass(RSocketTransport.class)
@Conditional(OnRaftEnabled.class)
@EnableConfigurationProperties(RaftProperties.class)
public class RaftTlsAutoConfiguration {
    private static final String BUNDLE = "reactor-raft.ssl.bundle";

    /** The container closes it once the node has stopped. */
    @Bean
    @ConditionalOnProperty(BUNDLE)
    @ConditionalOnMissingBean(Transport.class)
    RSocketTransport raftTransport(
            RaftProperties properties, SslBundles bundles, ObjectProvider<RSocketTransportConfig> config) {
        String name = String.valueOf(properties.ssl().bundle()).trim();
        AtomicReference<TlsManagers> current = new AtomicReference<>(managers(name, bundle(bundles, name)));
        bundles.addBundleUpdateHandler(name, renewed -> current.set(managers(name, renewed)));
        return new RSocketTransport(
                config.getIfAvailable(RSocketTransportConfig::defaults).withTlsManagers(current::get));
    }

    /** Made when a node asks for it: a node in memory, for a test, does not. */
    @Bean
    @Lazy
    @ConditionalOnBean(RSocketTransportConfig.class)
    @ConditionalOnProperty(name = BUNDLE, havingValue = "false", matchIfMissing = true)
    @ConditionalOnMissingBean(Transport.class)
    RSocketTransport configuredRaftTransport(RSocketTransportConfig config) {
        return new RSocketTransport(config);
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
    private static TlsManagers managers(String name, SslBundle bundle) {
        SslStoreBundle stores = bundle.getStores();
        if (stores != SslStoreBundle.NONE && stores.getTrustStore() == null) {
            throw new InvalidRaftPropertyException(
                    BUNDLE,
                    "the SSL bundle '" + name + "' does not say which authorities the members trust",
                    "Add a trust store to the bundle, for instance spring.ssl.bundle.pem." + name
                            + ".truststore.certificate, with the authority that issues the members' certificates.",
                    null);
        }
        if (stores != SslStoreBundle.NONE && !hasKey(stores.getKeyStore())) {
            throw new InvalidRaftPropertyException(
                    BUNDLE,
                    "the SSL bundle '" + name + "' has no private key, so no other member would accept this one",
                    "Add this member's certificate and key to the bundle, for instance as spring.ssl.bundle.pem." + name
                            + ".keystore.certificate and spring.ssl.bundle.pem." + name + ".keystore.private-key.",
                    null);
        }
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
