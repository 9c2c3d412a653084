package io.reactorraft.server.cli.remote;

import java.security.SecureRandom;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A TLS context that is made at its first use. Java's HTTP client wants a context even for plain HTTP, and making one reads all
 * authorities that Java knows. Thread-safe.
 */
final class DeferredTls extends SSLContext {

    DeferredTls(Supplier<SSLContext> source) {
        super(new Delegate(source), null, "TLS");
    }

    private static final class Delegate extends SSLContextSpi {
        private final Supplier<SSLContext> source;
        private @Nullable SSLContext made;

        Delegate(Supplier<SSLContext> source) {
            this.source = source;
        }

        private synchronized SSLContext context() {
            if (made == null) {
                made = source.get();
            }
            return made;
        }

        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
            throw new UnsupportedOperationException("the source initializes the context");
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            return context().createSSLEngine();
        }

        @Override
        protected SSLEngine engineCreateSSLEngine(String host, int port) {
            return context().createSSLEngine(host, port);
        }

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            return context().getSocketFactory();
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            return context().getServerSocketFactory();
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            return context().getClientSessionContext();
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            return context().getServerSessionContext();
        }
    }
}
