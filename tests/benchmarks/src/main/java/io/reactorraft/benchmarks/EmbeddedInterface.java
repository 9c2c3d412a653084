package io.reactorraft.benchmarks;

import static io.reactorraft.benchmarks.Features.await;

import io.reactorraft.Codec;
import io.reactorraft.RaftNode;
import io.reactorraft.benchmarks.processes.RunScope;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.FencedLock;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.rsocket.RSocketTransport;
import io.reactorraft.rsocket.RSocketTransportConfig;
import io.reactorraft.rsocket.TlsFiles;
import io.reactorraft.spring.JsonRows;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The features on the leader of three nodes in this JVM. Transactions use a table, with the starter's JSON. */
record EmbeddedInterface(SharedMap<String> map, FencedLock lock, Tables tables, Table<String, String> rows) {
    /** The largest value that an embedded map accepts. */
    private static final int LARGE_BYTES = 256 << 10;

    private static final List<String> IDS = List.of("n1", "n2", "n3");

    /** Both groups run at once, because they share the JVM's warm-up. One is idle while the other is measured. */
    static void measure(InterfaceTable table, Path directory, Path certificates) {
        try (RunScope scope = new RunScope()) {
            EmbeddedInterface plain = start(scope, directory.resolve("embedded"), null);
            EmbeddedInterface secured = start(scope, directory.resolve("embedded-tls"), certificates);
            table.measure(Map.of("embedded", plain::measure, "embedded TLS", secured::measure));
            table.addMemory(
                    "this JVM, with all clients and both groups",
                    List.of(ProcessHandle.current().pid()));
        }
    }

    private void measure(Features features) {
        features.transactions(
                puts -> await(tables.execute(tx -> puts.forEach((key, row) -> tx.put(rows, key, row)))
                        .thenReturn(puts)),
                key -> await(rows.get(key)));
        features.locks(() -> await(lock.hold(grant -> Mono.just(grant.fence()))));
        for (int bytes : List.of(Features.SMALL_BYTES, LARGE_BYTES)) {
            features.putAndGet(
                    bytes,
                    (key, value) -> await(map.put(key, value)),
                    key -> await(map.get(key)).value());
        }
    }

    private static EmbeddedInterface start(RunScope scope, Path directory, @Nullable Path certificates) {
        String[] members =
                IDS.stream().map(id -> id + "=127.0.0.1:" + FreePorts.one()).toArray(String[]::new);
        List<RaftNode<Void, Void>> nodes = new ArrayList<>();
        for (String id : IDS) {
            RSocketTransportConfig config = RSocketTransportConfig.defaults();
            if (certificates != null) {
                Path own = certificates.resolve(id);
                config = config.withTls(
                        new TlsFiles(own.resolve("cert.pem"), own.resolve("key.pem"), own.resolve("ca.pem")));
            }
            RSocketTransport transport = new RSocketTransport(config);
            RaftNode<Void, Void> node = RaftNode.builder(id)
                    .dataDir(directory.resolve(id))
                    .members(members)
                    .transport(transport)
                    .part("coordination", Coordination.state())
                    .build();
            scope.atEnd(() -> node.stop().then(transport.close()).block());
            nodes.add(node);
        }
        Coordination leader = Coordination.of(await(Flux.fromIterable(nodes)
                .flatMap(node -> node.start().then(node.ready()).thenReturn(node))
                .collectList()
                .flatMapIterable(ready -> ready)
                .filter(node -> node.status().leadership().leading())
                .next()));
        Tables tables = leader.tables(TableSettings.DEFAULTS.withCodecs(JsonRows.codecs()));
        Table<String, String> rows = tables.table("rows", String.class, String.class);
        await(tables.verify().thenReturn(rows));
        return new EmbeddedInterface(leader.map("values", Codec.utf8()), leader.lock("embedded"), tables, rows);
    }
}
