package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.coordination.store.KeyValueStore;
import io.reactorraft.coordination.store.proto.Command;
import io.reactorraft.harness.Campaigns;
import io.reactorraft.stream.GapException;
import io.reactorraft.stream.Position;
import io.reactorraft.testkit.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

/**
 * Snapshots say which commands took effect, from 0.6 on. An earlier release loads them all the same, and its own snapshots do not say it.
 */
@Tag("campaign")
class StreamsAcrossReleasesTest {
    private static final String ID = "n1";
    private static final String CLUSTER = "streams";

    @TempDir
    Path directory;

    /** A sample takes the last such release alone. */
    static Stream<Released> withoutStreams() {
        return Campaigns.areFull()
                ? Released.mixed(released -> !released.hasStreams())
                : Stream.of(Released.named("0.5"));
    }

    static Stream<Released> withStreams() {
        return Released.mixed(Released::hasStreams);
    }

    @ParameterizedTest
    @MethodSource("withStreams")
    void aMemberGoesForwardAndBackAndStreamsCrossTheSnapshotsOfBothBuilds(Released released) {
        List<Integer> ports = FreePorts.find(2);
        try (MemberProcesses members =
                new MemberProcesses(directory, CLUSTER, ports.subList(0, 1), ports.subList(1, 2))) {
            writeAroundASnapshot(members, released, "a", "b");
            Position[] beginning = new Position[1];
            runPresent(members, released, node -> {
                beginning[0] = requireNonNull(node.readAt(() -> 0).block(SOON))
                        .position()
                        .at(0);
                node.snapshot().block(SOON);
            });

            writeAroundASnapshot(members, released, "c", "d");
            runPresent(
                    members,
                    released,
                    node -> StepVerifier.create(keys(node, beginning[0]))
                            .expectNext("a", "b", "c", "d")
                            .thenCancel()
                            .verify(SOON));
        }
    }

    @ParameterizedTest
    @MethodSource("withoutStreams")
    void aMemberGoesForwardAndBackAndStreamsBeginBehindTheSnapshotsOfTheRelease(Released released) {
        List<Integer> ports = FreePorts.find(2);
        try (MemberProcesses members =
                new MemberProcesses(directory, CLUSTER, ports.subList(0, 1), ports.subList(1, 2))) {
            long first = writeAroundASnapshot(members, released, "a", "b");
            Position[] behindFirst = new Position[1];
            runPresent(members, released, node -> {
                behindFirst[0] = requireNonNull(node.readAt(() -> 0).block(SOON))
                        .position()
                        .at(first);
                assertBeginsAt(node, behindFirst[0], "b");
                node.snapshot().block(SOON);
            });
            // The new snapshot has replaced the release's. Only its record of effects can tell that "b" took effect.
            runPresent(members, released, node -> assertBeginsAt(node, behindFirst[0], "b"));

            long second = writeAroundASnapshot(members, released, "c", "d");
            runPresent(members, released, node -> {
                assertCompacted(node, behindFirst[0]);
                assertBeginsAt(node, behindFirst[0].at(second), "d");
            });
        }
    }

    /** Runs the release, which must have all earlier keys. Answers the index of its snapshot. */
    private static long writeAroundASnapshot(MemberProcesses members, Released released, String before, String after) {
        members.start(ID, released.server());
        members.awaitReady(ID);
        members.json(ID, "PUT", "/v1/kv/" + before, "value");
        long index = members.json(ID, "POST", "/v1/snapshot", "").path("index").asLong();
        members.json(ID, "PUT", "/v1/kv/" + after, "value");
        assertThat(members.get(ID, "/v1/kv").path("entries").findValuesAsText("key"))
                .startsWith("a", "b")
                .endsWith(before, after);
        members.stop(ID);
        assertThat(members.process(ID).everything()).doesNotContain(" ERROR ");
        return index;
    }

    private static void runPresent(MemberProcesses members, Released released, Consumer<RaftNode<Command, ?>> work) {
        RaftNodeBuilder<Command, ?> builder = RaftNode.builder(ID, new KeyValueStore())
                .clusterId(CLUSTER)
                .members(members.initialCluster())
                .dataDir(members.dataDir(ID));
        RaftNode<Command, ?> node = ReleasedParts.add(released, builder).build();
        try {
            node.start().then(node.ready()).block(SOON);
            work.accept(node);
        } finally {
            node.stop().block(SOON);
        }
    }

    /** A stream from the position has this key first, and a stream from one entry earlier is told of a gap. */
    private static void assertBeginsAt(RaftNode<Command, ?> node, Position position, String key) {
        assertThat(keys(node, position).blockFirst(SOON)).isEqualTo(key);
        assertCompacted(node, position.at(position.index() - 1));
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
