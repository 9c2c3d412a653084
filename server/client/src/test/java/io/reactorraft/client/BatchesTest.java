package io.reactorraft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.client.internal.calls.Admission;
import io.reactorraft.client.internal.calls.Calls;
import io.reactorraft.client.internal.coordination.Namespace;
import io.reactorraft.client.internal.coordination.RemoteBackend;
import io.reactorraft.client.internal.coordination.RemoteMaps;
import io.reactorraft.client.internal.keys.RemoteTransactions;
import io.reactorraft.client.internal.keys.Writes;
import io.reactorraft.client.internal.servers.Connections;
import io.reactorraft.coordination.proto.Acquire;
import io.reactorraft.coordination.proto.Batch;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Release;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.spi.internal.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** Requests for locks share an entry. */
class BatchesTest {

    private final ScriptedCluster cluster = new ScriptedCluster();

    private RemoteBackend backend() {
        Duration second = Duration.ofSeconds(1);
        Namespace namespace = new Namespace("orders");
        Connections connections = new Connections(cluster, List.of(HostPort.parse("s1:1")), second);
        Calls calls = new Calls(
                connections, new Admission(cluster.loop(), Admission.UNDER_WAY, Admission.ALL), cluster, second);
        RemoteMaps maps = new RemoteMaps(
                calls,
                new RemoteTransactions(new Writes(calls, cluster.loop()), "default/", RemoteBackend.newSecret()),
                () -> {
                    throw new AssertionError("no key is registered");
                },
                cluster.loop(),
                namespace);
        RemoteBackend backend =
                new RemoteBackend("shop", namespace, connections, calls, maps, RemoteBackend.newSecret());

        backend.ready().subscribe();
        return backend;
    }

    @Test
    void aBatchThatIsUnderWayGoesWholeToTheNextServer() {
        cluster.on("coordination.propose", List.of(Flux.never(), Flux.just("")));
        CompletableFuture<Result> answer = backend().propose(batch("stock")).toFuture();

        cluster.server("s1").kill();
        cluster.pass(Duration.ofMillis(500));

        assertThat(answer).isCompleted();
        assertThat(cluster.sent("coordination.propose")).hasSize(2);
    }

    @Test
    void eachNameGetsTheNamespace() {
        assertThat(new Namespace("orders").qualify(batch("stock"))).isEqualTo(batch("orders/stock"));
    }

    private static Command batch(String name) {
        return Command.newBuilder()
                .setBatch(Batch.newBuilder()
                        .addCommands(Command.newBuilder()
                                .setAcquire(Acquire.newBuilder().setName(name)))
                        .addCommands(Command.newBuilder()
                                .setRelease(Release.newBuilder().setName(name))))
                .build();
    }
}
