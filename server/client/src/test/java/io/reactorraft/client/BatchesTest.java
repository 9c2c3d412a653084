package io.reactorraft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.proto.Acquire;
import io.reactorraft.coordination.proto.Batch;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Release;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Requests for locks share an entry. */
class BatchesTest {

    @Test
    void onlyWithAServerThatSaysSo() {
        ScriptedCluster cluster = new ScriptedCluster();
        cluster.server("s1").moreFields += "'batches':true,";
        Duration second = Duration.ofSeconds(1);
        Namespace namespace = new Namespace("orders");
        Connections connections = new Connections(cluster, List.of(ServerAddress.parse("s1:1")), second);
        Calls calls = new Calls(
                connections, new Admission(cluster.loop(), Admission.UNDER_WAY, Admission.ALL), cluster, second);
        RemoteMaps maps = new RemoteMaps(calls, new Writes(calls, cluster.loop()), cluster.loop(), namespace);
        RemoteBackend backend = new RemoteBackend("shop", namespace, connections, calls, maps);

        backend.ready().subscribe();
        assertThat(backend.takesBatches()).isTrue();

        cluster.server("s1").kill();
        cluster.pass(second);
        assertThat(connections.status().available()).isTrue();
        assertThat(backend.takesBatches()).isFalse();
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
