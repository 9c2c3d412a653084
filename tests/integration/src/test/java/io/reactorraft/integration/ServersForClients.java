package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.client.RaftClient;
import io.reactorraft.client.RaftClientBuilder;
import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** {@link MemberProcesses} with open RSocket ports, and what their meters say. */
final class ServersForClients implements AutoCloseable {
    private final Path directory;
    private final MemberProcesses members;
    private final List<Integer> rsocketPorts;

    ServersForClients(Path directory, int count) {
        List<Integer> ports = FreePorts.find(3 * count);
        this.directory = directory;
        this.members =
                new MemberProcesses(directory, "clients", ports.subList(0, count), ports.subList(count, 2 * count));
        this.rsocketPorts = ports.subList(2 * count, 3 * count);
    }

    MemberProcesses members() {
        return members;
    }

    String address(String id) {
        return "127.0.0.1:" + rsocketPorts.get(members.ids().indexOf(id));
    }

    void start(String id, List<String> server) {
        members.start(id, server, List.of("--rsocket-listen", address(id)));
    }

    void startAll(List<String> server) {
        members.ids().forEach(id -> start(id, server));
        members.ids().forEach(members::awaitReady);
    }

    /** A client that is given the addresses of these members. */
    RaftClientBuilder client(List<String> ids) {
        return RaftClient.builder(ids.stream().map(this::address).toList());
    }

    /** The sum of all series of this member that begin like this. There must be one. */
    double meter(String id, String beginning) {
        try {
            List<String> series = members.send(id, "GET", "/metrics", "")
                    .body()
                    .lines()
                    .filter(line -> line.startsWith(beginning))
                    .toList();
            assertThat(series).as(beginning).isNotEmpty();
            return series.stream()
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** The same over all members. */
    double sum(String beginning) {
        return members.ids().stream().mapToDouble(id -> meter(id, beginning)).sum();
    }

    /** The heap of each member after a full collection, and what the system has given its process. */
    List<String> memory() throws IOException {
        String jcmd = Java.tool("jcmd");
        List<String> all = new ArrayList<>();
        for (String id : members.ids()) {
            String pid = Long.toString(members.process(id).pid());
            try (ServerProcess collection =
                    ServerProcess.run(directory.resolve("logs"), "jcmd", List.of(jcmd, pid, "GC.run"))) {
                assertThat(collection.awaitExit(ServerCluster.SOON))
                        .as(collection.everything())
                        .isZero();
            }
            String resident = Files.readAllLines(Path.of("/proc", pid, "status")).stream()
                    .filter(line -> line.startsWith("VmRSS:"))
                    .map(line -> (Long.parseLong(line.replaceAll("\\D", "")) >> 10) + " MiB")
                    .findFirst()
                    .orElse("unknown");
            double heap = meter(id, "jvm_memory_used_bytes{area=\"heap\"") / (1 << 20);
            all.add(String.format(Locale.ROOT, "%s: heap %.0f MiB, resident %s", id, heap, resident));
        }
        return all;
    }

    @Override
    public void close() {
        members.close();
    }
}
