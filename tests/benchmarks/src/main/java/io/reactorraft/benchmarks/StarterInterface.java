package io.reactorraft.benchmarks;

import static io.reactorraft.benchmarks.Features.await;

import io.netty.handler.codec.http.HttpMethod;
import io.reactorraft.benchmarks.processes.RunScope;
import io.reactorraft.harness.Java;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import reactor.util.retry.Retry;

/** Sets and reads a quota in the example {@code flags-and-quotas}. It runs as one member, so it replicates nothing. */
record StarterInterface(ServerClient client, String tenant) {

    static void measure(InterfaceTable table, Path jar, Path directory) throws IOException {
        int port = FreePorts.one();
        List<String> command = Java.plain().with("-Xmx1g").running(jar, "--reactor-raft.id=n1");
        command.addAll(List.of("--server.address=127.0.0.1", "--server.port=" + port));
        command.add("--reactor-raft.members=n1=127.0.0.1:" + FreePorts.one());
        try (ServerClient client = new ServerClient(1, 1);
                RunScope scope = new RunScope()) {
            Process process = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            scope.atEnd(() -> process.destroyForcibly().onExit().join());
            String tenant = "http://127.0.0.1:" + port + "/tenants/acme";
            await(client.get(tenant).retryWhen(Retry.fixedDelay(100, Duration.ofMillis(250))));
            table.measure(Map.of("starter, 1 node", new StarterInterface(client, tenant)::measure));
            table.addMemory("the example", List.of(process.pid()));
        }
    }

    private void measure(Features features) {
        AtomicLong limits = new AtomicLong();
        features.putAndGet(
                "a table's row",
                () -> Long.toString(limits.incrementAndGet()),
                (key, limit) -> await(client.send(HttpMethod.POST, tenant + "/quotas/" + key + "?limit=" + limit, "")),
                key -> Servers.parse(await(client.get(tenant)))
                        .findPath("limit")
                        .asString());
    }
}
