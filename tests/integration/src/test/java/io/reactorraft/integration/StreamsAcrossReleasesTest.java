package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.server.store.KeyValueStore;
import io.reactorraft.stream.GapException;
import io.reactorraft.stream.Position;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

/** A stream of committed commands crosses the snapshots of other releases, if those say which commands took effect. */
@Tag("campaign")
class StreamsAcrossReleasesTest {
    private static final String ID = "n1";
    private static final String CLUSTER = "streams";

    @TempDir
    Path directory;

    @Test
    void aMemberGoesForwardAndBackAndStreamsCrossTheSnapshotsOfBothBuilds() {
        List<Integer> ports = FreePorts.find(2);
        try (MemberProcesses members =
                new MemberProcesses(directory, CLUSTER, ports.subList(0, 1), ports.subList(1, 2))) {
            writeAroundASnapshot(members, "a", "b");
            Position[] beginning = new Position[1];
            runPresent(members, CLUSTER, node -> {
                beginning[0] = requireNonNull(node.readAt(() -> 0).block(SOON))
                        .position()
                        .at(0);
                node.snapshot().block(SOON);
            });

            writeAroundASnapshot(members, "c", "d");
            runPresent(
                    members,
                    CLUSTER,
                    node -> StepVerifier.create(keys(node, beginning[0]))
                            .expectNext("a", "b", "c", "d")
                            .thenCancel()
                            .verify(SOON));
        }
    }

    /** Snapshots up to 0.5 do not say which commands took effect. The recorded member n1 has one, with the late keys behind it. */
    @Test
    void streamsBeginBehindASnapshotOfRelease05() throws IOException {
        try (RecordedCluster cluster = new RecordedCluster(Released.named("0.5"), directory)) {
            MemberProcesses members = cluster.members();
            long snapshot = StoppedLog.of(members, "released", ID).snapshotIndex();
            cluster.start(List.of("n2", "n3"));
            Consumer<RaftNode<Command, ?>> beginsBehindTheSnapshot = node -> {
                Position behind = requireNonNull(
                                node.readAt(() -> 0).retryWhen(Trio.patiently()).block(SOON))
                        .position()
                        .at(snapshot);
                assertThat(keys(node, behind)
                                .filter(key -> key.matches("(early|late)/.*"))
                                .blockFirst(SOON))
                        .isEqualTo("late/10");
                assertCompacted(node, behind.at(snapshot - 1));
            };

            runPresent(
                    members,
                    "released",
                    beginsBehindTheSnapshot.andThen(node -> node.snapshot().block(SOON)));

            // The new snapshot has replaced the release's. Only its record of effects can tell that the late keys took
            // effect.
            runPresent(members, "released", beginsBehindTheSnapshot);
        }
    }

    /** Runs the release, which must have all earlier keys. */
    private static void writeAroundASnapshot(MemberProcesses members, String before, String after) {
        members.start(ID, Released.latest().server());
        members.awaitReady(ID);
        members.json(ID, "PUT", "/v1/kv/" + before, "value");
        members.json(ID, "POST", "/v1/snapshot", "");
        members.json(ID, "PUT", "/v1/kv/" + after, "value");
        assertThat(members.get(ID, "/v1/kv").path("entries").findValuesAsString("key"))
                .startsWith("a", "b")
                .endsWith(before, after);
        members.stop(ID);
        assertThat(members.process(ID).everything()).doesNotContain(" ERROR ");
    }

    private static void runPresent(MemberProcesses members, String clusterId, Consumer<RaftNode<Command, ?>> work) {
        RaftNodeBuilder<Command, ?> builder = RaftNode.builder(ID, new KeyValueStore())
                .clusterId(clusterId)
                .members(members.initialCluster().split(",", -1))
                .dataDir(members.dataDir(ID));
        RaftNode<Command, ?> node =
                builder.part("coordination", Coordination.state()).build();
        try {
            node.start().then(node.ready()).block(SOON);
            work.accept(node);
        } finally {
            node.stop().block(SOON);
        }
    }

    private static void assertCompacted(RaftNode<Command, ?> node, Position position) {
        StepVerifier.create(keys(node, position))
                .expectErrorMatches(
                        error -> error instanceof GapException gap && gap.kind() == GapException.Kind.COMPACTED)
                .verify(SOON);
    }

    private static Flux<String> keys(RaftNode<Command, ?> node, Position after) {
        return node.committed(after)
                .filter(committed -> committed.command().hasPut())
                .map(committed -> committed.command().getPut().getKey().toStringUtf8());
    }
}
