package io.reactorraft.benchmarks;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.reactorraft.benchmarks.processes.RunScope;
import io.reactorraft.client.RaftClient;
import io.reactorraft.client.RaftClientBuilder;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.netty.http.client.HttpClient;

/** Starts three servers and measures their interfaces. All clients call the leader, so that none pays for a hop. */
record ServerInterfaces(Path jar, Path directory) {
    /** The compiler's settings are those of the start script {@code raft-server}. */
    private static final List<String> JVM_FLAGS =
            List.of("-Xmx1g", "-XX:FreqInlineSize=60", "-XX:InlineSmallCode=600", "-XX:CompileThresholdScaling=0.2");

    Path createCertificates() {
        Path folder = directory.resolve("certs");
        new CommandInterface(jar, List.of("--out=" + folder))
                .run("", "certs", "n1=127.0.0.1:7001", "n2=127.0.0.1:7002", "n3=127.0.0.1:7003");
        return folder;
    }

    /** With certificates, the servers also require a token, as any server outside the loopback address does. */
    void measure(InterfaceTable table, @Nullable Path certificates) throws IOException, InterruptedException {
        String suffix = certificates == null ? "" : " TLS";
        try (RunScope scope = new RunScope()) {
            ServerClient http = new ServerClient(1, 1, certificates == null ? plain -> plain : secured(certificates));
            scope.atEnd(http::close);
            Path data = Files.createTempDirectory(directory, "servers");
            Servers servers = new Servers(new Servers.Plan(jar, data, JVM_FLAGS, new Niceness()), http);
            scope.atEnd(servers::close);
            Map<String, String> rsocket = new HashMap<>();
            servers.found(3, certificates == null ? "http" : "https", id -> {
                String listen = "--rsocket-listen=" + rsocket.computeIfAbsent(id, _ -> "127.0.0.1:" + FreePorts.one());
                // The generated settings name the certificates. The options override all addresses in them.
                return certificates == null
                        ? List.of(listen)
                        : List.of(listen, "--config=" + certificates.resolve(id + "/server.yaml"));
            });
            servers.await(
                    "answer from all servers",
                    Duration.ofMinutes(1),
                    () -> servers.ids().stream().allMatch(id -> servers.status(id) != null));
            String leader = servers.awaitLeader();
            RaftClientBuilder builder = RaftClient.builder(Objects.requireNonNull(rsocket.get(leader)));
            List<String> options = new ArrayList<>(List.of("--endpoints=" + servers.url(leader)));
            if (certificates != null) {
                builder.trust(authority(certificates)).tokenFile(token(certificates));
                options.addAll(List.of("--tls-ca=" + authority(certificates), "--token-file=" + token(certificates)));
            }
            RaftClient client = builder.build();
            scope.atEnd(() -> client.close().block());
            JavaInterface direct = new JavaInterface(client);
            direct.storeLists();
            HttpInterface rest = new HttpInterface(http, servers.url(leader));
            table.measure(Map.of("Java" + suffix, direct::measure, "HTTP" + suffix, rest::measure));
            new CommandInterface(jar, options).measure(table.column("command" + suffix, 0));
            table.addMemory(
                    "servers" + suffix, servers.ids().stream().map(servers::pid).toList());
        }
    }

    private static UnaryOperator<HttpClient> secured(Path certificates) throws IOException {
        SslContext tls = SslContextBuilder.forClient()
                .trustManager(authority(certificates).toFile())
                .build();
        String bearer = "Bearer " + Files.readString(token(certificates)).strip();
        return client -> client.secure(spec -> spec.sslContext(tls)).headers(all -> all.set("Authorization", bearer));
    }

    private static Path authority(Path certificates) {
        return certificates.resolve("client/ca.pem");
    }

    private static Path token(Path certificates) {
        return certificates.resolve("client/write.token");
    }
}
