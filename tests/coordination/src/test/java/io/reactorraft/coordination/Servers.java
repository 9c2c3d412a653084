package io.reactorraft.coordination;

import io.reactorraft.Member;
import io.reactorraft.client.RaftClient;
import io.reactorraft.client.RaftClientBuilder;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.server.member.Server;
import io.reactorraft.server.member.ServerConfig;
import io.reactorraft.spi.internal.HostPort;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.FileSystemUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Real servers in this process, on ports of the loopback interface. */
final class Servers {
    static final String HOST = "127.0.0.1";

    private static @Nullable Servers shared;

    private final Map<String, ServerConfig> configs = new TreeMap<>();
    private final Map<String, Server> running = new ConcurrentHashMap<>();

    /** Starts the servers {@code s1}, {@code s2} and so on. */
    Servers(String clusterId, int count, SecurityFiles security) {
        Path directory = newDirectory();
        Iterator<Integer> ports = FreePorts.find(3 * count).iterator();
        List<Member> members = IntStream.rangeClosed(1, count)
                .mapToObj(number -> Member.voter("s" + number, HOST + ":" + ports.next()))
                .toList();
        for (Member member : members) {
            configs.put(
                    member.id(),
                    new ServerConfig(
                            member.id(),
                            directory.resolve(member.id()),
                            clusterId,
                            HostPort.parse(member.address()),
                            null,
                            new HostPort(HOST, ports.next()),
                            null,
                            members,
                            ServerConfig.Timing.DEFAULTS,
                            new ServerConfig.Ports(new HostPort(HOST, ports.next()), null, null, Set.of(), security),
                            ServerConfig.Snapshots.DEFAULTS,
                            ServerConfig.Sync.NONE,
                            ServerConfig.Join.NONE,
                            null,
                            0,
                            true));
        }
        Flux.fromIterable(configs.keySet()).flatMap(this::start).blockLast(Form.PATIENCE);
    }

    /** Three servers for all tests of this process. */
    static synchronized Servers shared() {
        if (shared == null) {
            shared = new Servers("shared", 3, SecurityFiles.NONE);
        }
        return shared;
    }

    /** The shared servers run until the process ends. Their logs are large, since segments are preallocated. */
    private static Path newDirectory() {
        try {
            Path directory = Files.createTempDirectory(Files.createDirectories(Path.of("target")), "cluster");
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(() -> FileSystemUtils.deleteRecursively(directory.toFile())));
            return directory;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    Mono<Void> start(String id) {
        return Mono.defer(() -> running.computeIfAbsent(id, same -> new Server(config(id), "test"))
                        .start())
                .subscribeOn(Schedulers.boundedElastic())
                .then();
    }

    Mono<Void> stop(String id) {
        return Mono.defer(() -> Objects.requireNonNull(running.remove(id)).stop());
    }

    private ServerConfig config(String id) {
        return Objects.requireNonNull(configs.get(id));
    }

    /** The port for clients. */
    int port(String id) {
        return Objects.requireNonNull(config(id).ports().rsocket()).port();
    }

    String address(String id) {
        return HOST + ":" + port(id);
    }

    String httpAddress(String id) {
        return config(id).httpListen().toString();
    }

    List<String> addresses() {
        return configs.keySet().stream().map(this::address).toList();
    }

    /** A client of all servers, which outlasts a slow machine. */
    RaftClientBuilder client() {
        return RaftClient.builder(addresses()).requestTimeout(Form.PATIENCE);
    }
}
