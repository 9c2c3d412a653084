package io.reactorraft.spring.boot.internal.client;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of an application that is a client of raft-server.
 *
 * @param servers RSocket addresses of raft-server, each as host:port. If set, the application connects as a client and
 *     runs no node of its own.
 * @param namespace Namespace that separates this application's locks, leaderships, jobs and maps from those of other
 *     applications on the same servers. Defaults to spring.application.name.
 * @param client Authentication and TLS settings of the client.
 */
@ConfigurationProperties("reactor-raft")
public record ClientProperties(
        @DefaultValue List<String> servers,
        @Nullable String namespace,
        @DefaultValue Client client) {

    /**
     * The client's properties for its token and for TLS.
     *
     * @param token Token with which the client authenticates to the servers.
     * @param tokenFile File that contains the authentication token. The client reloads the file when it changes.
     * @param tls Whether to use TLS with the JVM's default trust store. Not needed with reactor-raft.ssl.bundle.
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
