package io.reactorraft.spring.boot.internal.client;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of a client of servers.
 *
 * @param servers RSocket addresses of raft-server, each as host:port. The application then has no node of its own.
 * @param namespace Keeps the locks, leaderships, jobs and maps of applications apart that share servers. Default: spring.application.name.
 * @param client How the client proves who it is, and whom it trusts.
 */
@ConfigurationProperties("reactor-raft")
public record ClientProperties(
        @DefaultValue List<String> servers,
        @Nullable String namespace,
        @DefaultValue Client client) {

    /**
     * The client's properties for its token and for TLS.
     *
     * @param token Token with which the client signs in at the servers.
     * @param tokenFile File with that token. The client reads a renewed file again.
     * @param tls Whether the client encrypts, and trusts the authorities of the Java runtime. Not needed with reactor-raft.ssl.bundle.
     */
    public record Client(
            @Nullable String token,
            @Nullable String tokenFile,
            @DefaultValue("false") boolean tls) {

        /** Without the token, which must reach no log. */
        @Override
        public String toString() {
            return "Client[tokenFile=" + tokenFile + ", tls=" + tls + "]";
        }
    }
}
