package io.reactorraft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftException;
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
import io.reactorraft.spi.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** Requests for locks share an entry. */
class BatchesTest {

    private final ScriptedCluster cluster = new ScriptedCluster();

    /** Its first server takes batches, and the others do not. */
    private RemoteBackend backend() {
        cluster.server("s1").moreFields += "'batches':true,";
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

    private void moveToAnotherServer() {
        cluster.server("s1").kill();
        cluster.pass(Duration.ofMillis(500));
    }

    @Test
    void aBatchThatIsUnderWayGoesSinglyToAServerThatTakesNone() {
        cluster.on("coordination.propose", List.of(Flux.never(), Flux.just("")));
        RemoteBackend backend = backend();
        assertThat(backend.takesBatches()).isTrue();
        CompletableFuture<Result> answer = backend.propose(batch("stock")).toFuture();

        moveToAnotherServer();

        assertThat(backend.takesBatches()).isFalse();
        assertThat(answer).isCompletedWithValueMatching(all -> all.getResultsCount() == 2);
        assertThat(cluster.sent("coordination.propose")).hasSize(3);
    }

    @Test
    void aBatchOfWhichAPartWasAppliedIsNotCalledRejected() {
        cluster.on("coordination.propose", List.of(Flux.just(""), ScriptedCluster.refuse("invalid")));
        RemoteBackend backend = backend();
        moveToAnotherServer();

        assertThat(ScriptedCluster.failure(backend.propose(batch("stock")).toFuture()))
                .isInstanceOf(RaftException.OutcomeUnknown.class);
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
