package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static java.util.Objects.requireNonNull;

import io.reactorraft.client.RaftClient;
import io.reactorraft.harness.ZippedFolder;
import io.rsocket.Payload;
import io.rsocket.RSocket;
import io.rsocket.RSocketErrorException;
import io.rsocket.core.RSocketConnector;
import io.rsocket.transport.netty.client.TcpClientTransport;
import io.rsocket.util.DefaultPayload;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;
import tools.jackson.databind.JsonNode;

/**
 * Servers on a copy of the directories that a release has left behind. The directories name their members' addresses, so only one
 * such cluster at a time runs on a machine.
 */
final class RecordedCluster implements AutoCloseable {
    /** Whoever listens here may use the other ports. Unlike a lock file, a port leaves nothing behind that another user cannot open. */
    private static final int LOCK_PORT = 19_700;

    private static final List<Integer> PEER_PORTS = List.of(19_701, 19_702, 19_703);
    private static final List<Integer> HTTP_PORTS = List.of(19_711, 19_712, 19_713);
    private static final List<Integer> RSOCKET_PORTS = List.of(19_721, 19_722, 19_723);

    private final Released released;
    private final Path record;
    private final MemberProcesses members;
    private final ServerSocket lock;

    /** Waits for the ports, and starts no member. */
    RecordedCluster(Released released, Path directory) throws IOException {
        this(released, released.file(""), directory);
    }

    private RecordedCluster(Released released, Path record, Path directory) throws IOException {
        ZippedFolder.extract(record.resolve("data.zip"), directory);
        this.released = released;
        this.record = record;
        this.members = new MemberProcesses(directory, "released", PEER_PORTS, HTTP_PORTS);
        this.lock = awaitLock();
    }

    /** A cluster that 0.4 founded, and that 0.7 has continued and left at version 2 or 4 of the coordination's rules. */
    static RecordedCluster atRules(int version, Path directory) throws IOException {
        Released released = Released.named("0.7");
        return new RecordedCluster(released, released.file("rules-" + version), directory);
    }

    /** What the release answered before it stopped, such as {@code kv} or {@code locks}. */
    JsonNode recorded(String document) {
        return MemberProcesses.read(record.resolve(document + ".json"));
    }

    private static ServerSocket awaitLock() {
        List<ServerSocket> bound = new ArrayList<>();
        TooSlow.await("free port " + LOCK_PORT, Duration.ofMinutes(15), List.of(), () -> {
            try {
                return bound.add(new ServerSocket(LOCK_PORT, 1, InetAddress.getLoopbackAddress()));
            } catch (IOException taken) {
                return false;
            }
        });
        return bound.get(0);
    }

    MemberProcesses members() {
        return members;
    }

    /** Starts these members with this build and the flags of the recording, and waits until they are ready. */
    void start(List<String> ids) {
        for (String id : ids) {
            members.start(
                    id,
                    QuickStart.jar(),
                    released.hasClient() ? List.of("--rsocket-listen", rsocketAddress(id)) : List.of());
        }
        ids.forEach(members::awaitReady);
    }

    /** A client in the namespace of the recorded jobs. */
    RaftClient client(String id) {
        return RaftClient.builder(List.of(rsocketAddress(id)))
                .namespace("released")
                .requestTimeout(SOON)
                .build();
    }

    /** Sends JSON over RSocket, again while the member says that trying again helps. Returns the answer or the problem document. */
    String ask(String id, String route, JsonNode request) {
        Mono<RSocket> connection = RSocketConnector.create()
                .metadataMimeType("text/plain")
                .dataMimeType("application/json")
                .connect(TcpClientTransport.create("127.0.0.1", rsocketPort(id)));
        return requireNonNull(connection
                .flatMap(server -> server.requestResponse(DefaultPayload.create(request.toString(), route))
                        .doFinally(signal -> server.dispose()))
                .map(Payload::getDataUtf8)
                .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, Duration.ofMillis(100))
                        .filter(error -> String.valueOf(error.getMessage()).matches("(?s).*\"status\":50[34].*")))
                .onErrorResume(RSocketErrorException.class, problem -> Mono.justOrEmpty(problem.getMessage()))
                .block(SOON));
    }

    private String rsocketAddress(String id) {
        return "127.0.0.1:" + rsocketPort(id);
    }

    private int rsocketPort(String id) {
        return RSOCKET_PORTS.get(members.ids().indexOf(id));
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            members.close();
        }
    }
}
