package io.reactorraft.server.cli;

import io.reactorraft.Member;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.cli.options.ClientOptions;
import io.reactorraft.server.cli.remote.Endpoints;
import io.reactorraft.server.member.Server;
import io.reactorraft.server.member.ServerConfig;
import io.reactorraft.spi.internal.HostPort;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** A real cluster of one member in this process, for what needs sessions or the log's time. */
public final class SingleServer implements AutoCloseable {

    private static final Duration SOON = Duration.ofSeconds(60);

    private final Server server;
    public final ClientOptions options = new ClientOptions();

    public SingleServer(Path data) {
        String peer = "127.0.0.1:" + FreePorts.find(1).get(0);
        ServerConfig config = new ServerConfig(
                "n1",
                data,
                "test",
                HostPort.parse(peer),
                null,
                HostPort.parse("127.0.0.1:0"),
                null,
                List.of(Member.voter("n1", peer)),
                ServerConfig.Timing.DEFAULTS,
                new ServerConfig.Ports(null, null, null, Set.of(), SecurityFiles.NONE),
                ServerConfig.Snapshots.DEFAULTS,
                ServerConfig.Sync.BATCH,
                ServerConfig.Join.NONE,
                null,
                0,
                true);
        server = new Server(config, "1.2.3");
        options.endpoints =
                "http://" + Objects.requireNonNull(server.start().block(SOON)).http();
        options.timeout = SOON;
    }

    public Ran run(String... arguments) {
        return runWithToken("", arguments);
    }

    public Ran runWithToken(String fence, String... arguments) {
        return Ran.run(
                Map.of("RAFT_ENDPOINTS", options.endpoints, "RAFT_TIMEOUT", "60s", "RAFT_FENCING_TOKEN", fence),
                arguments);
    }

    /** Sends a request without a body. */
    public JsonNode ask(String method, String path) throws IOException {
        return new Endpoints(options).json(new Endpoints.Request(method, path, true));
    }

    /** Opens a session that outlasts a test without heartbeats. */
    public long openSession() throws IOException {
        return ask("POST", "/v1/sessions?time=10m").path("session").asLong();
    }

    @Override
    public void close() {
        server.stop().block(SOON);
    }
}
