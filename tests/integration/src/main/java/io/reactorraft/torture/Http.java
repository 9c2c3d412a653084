package io.reactorraft.torture;

import java.net.http.HttpClient;
import java.time.Duration;

/** How the clients of a run connect to nodes. */
final class Http {
    private static final Duration CONNECT = Duration.ofSeconds(1);

    private Http() {}

    /** A client with connections of its own. */
    static HttpClient client() {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT)
                .build();
    }
}
