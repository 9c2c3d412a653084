package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.SavedState;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Entry;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.harness.ZippedFolder;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import io.reactorraft.wal.ChronicleLogStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.test.StepVerifier;
import tools.jackson.databind.JsonNode;

/**
 * Nodes of this build open what embedded nodes of a release have left behind. The programs in {@code tests/released} wrote the files. Each
 * group has one member, so nobody dials the recorded addresses.
 */
@Tag("campaign")
class ReleasedNodesTest {
    private static final String CLUSTER = "released";
    private static final String PART = "coordination";

    @TempDir
    Path directory;

    private final String address = "127.0.0.1:" + FreePorts.find(1).get(0);

    static Stream<Released> releases() {
        return Released.all().stream().filter(Released::hasHostsAndStores);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void aHostHasTheGroupsThatItKeptAndRefusesTheGroupThatItDeleted(Released released) throws IOException {
        ZippedFolder.extract(released.file("nodes.zip"), directory);
        RaftHost host = RaftHost.builder("n1")
                .clusterId(CLUSTER)
                .members("n1=127.0.0.1:19706")
                .listen(address)
                .dataDir(directory.resolve("host"))
                .build();
        try {
            assertThat(host.groups().block(SOON)).containsExactly("with-snapshot", "without-snapshot");
            for (String group : List.of("with-snapshot", "without-snapshot")) {
                assertThat(startAndAddOne(host.group(group, new Sum()).build()))
                        .as(group)
                        .isEqualTo(recorded(released, "host").required(group).asLong() + 1);
            }

            StepVerifier.create(host.group("deleted", new Sum()).build().start())
                    .expectErrorSatisfies(error -> assertThat(error)
                            .rootCause()
                            .isInstanceOf(StartRefusedException.class)
                            .hasMessageContaining("reuse"))
                    .verify(SOON);
            host.reuse("deleted").block(SOON);
            assertThat(startAndAddOne(host.group("deleted", new Sum()).build())).isEqualTo(1);
        } finally {
            host.stop().block(SOON);
        }
    }

    static Stream<Released> withRejoins() {
        return Released.all().stream().filter(Released::hasRejoins);
    }

    /** The group knows the member by the data id of its rejoin, which only format 3 of the log holds. */
    @ParameterizedTest
    @MethodSource("withRejoins")
    void aGroupThatHasRejoinedKeepsItsDataIdAndItsState(Released released) throws IOException {
        ZippedFolder.extract(released.file("rejoined.zip"), directory);
        JsonNode then = MemberProcesses.read(released.file("rejoined.json"));
        assertThat(then.findValuesAsString("dataId")).hasSize(2).doesNotHaveDuplicates();
        RaftHost host = RaftHost.builder("n2")
                .clusterId(CLUSTER)
                .members("n2=127.0.0.1:19709")
                .listen(address)
                .dataDir(directory)
                .build();
        try {
            assertThat(host.groups().block(SOON)).containsExactly("kept", "rejoined");
            for (Map.Entry<String, JsonNode> group : then.properties()) {
                RaftNode<Long, Long> node =
                        host.group(group.getKey(), new Sum()).build();
                assertThat(startAndAddOne(node))
                        .isEqualTo(group.getValue().required("sum").asLong() + 1);
                assertThat(node.membership().dataId("n2"))
                        .isEqualTo(group.getValue().required("dataId").asString());
            }
        } finally {
            host.stop().block(SOON);
        }
    }

    /** The release has crashed, so the end of the log is not in the store. */
    @ParameterizedTest
    @MethodSource("releases")
    void aStoreWithAThinSnapshotGetsTheEndOfItsLogOnce(Released released) throws IOException {
        ZippedFolder.extract(released.file("nodes.zip"), directory);
        LogStore log = new ChronicleLogStore();
        RaftNode<Long, Long> node = onDisk("127.0.0.1:19707").logStore(log).build();
        try {
            assertHolds(recorded(released, "store"), node);
            assertThat(node.status().parts().get(0).version()).isEqualTo(5);
            assertThat(log.snapshotMark("default").getThinFormat()).isEqualTo(1);
        } finally {
            node.stop().then(log.close()).block(SOON);
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void aNewGroupBeginsWithTheBackupOfANode(Released released) {
        Path backup = released.file("node.backup");
        onDisk(address)
                .found(SavedState.read(backup), Map.of(PART, SavedState.read(backup, PART)))
                .block(SOON);
        RaftNode<Long, Long> node = onDisk(address).build();
        try {
            assertHolds(recorded(released, "backup"), node);
        } finally {
            node.stop().block(SOON);
        }
    }

    private RaftNodeBuilder<Long, Long> onDisk(String advertised) {
        return RaftNode.builder("n1", new SumInAFile())
                .clusterId(CLUSTER)
                .members("n1=" + advertised)
                .listen(address)
                .dataDir(directory.resolve("store"))
                .part(PART, Coordination.state());
    }

    private static JsonNode recorded(Released released, String what) {
        return MemberProcesses.read(released.file("nodes.json")).required(what);
    }

    /** Transactions wrote the notes. The other entries have a lifetime, which has continued since the recording. */
    private static void assertHolds(JsonNode then, RaftNode<Long, Long> node) {
        SharedMap<String> map = Coordination.of(node).map("notes", Codec.utf8());
        assertThat(startAndAddOne(node)).isEqualTo(then.required("sum").asLong() + 1);

        Map<String, String> expected = new HashMap<>();
        then.required("notes")
                .properties()
                .forEach(note -> expected.put(note.getKey(), note.getValue().asString()));
        for (Map.Entry<String, JsonNode> deadline : then.required("deadlines").properties()) {
            String key = deadline.getKey();
            if (Instant.parse(deadline.getValue().asString()).isAfter(Instant.now())) {
                expected.put(key, "expires");
            } else {
                TooSlow.await(
                        "the expiry of " + key,
                        SOON,
                        List.of(),
                        () -> map.get(key).block(SOON) == null);
            }
        }
        Map<String, Entry<String>> entries = requireNonNull(map.watch().blockFirst(SOON));
        assertThat(entries).containsOnlyKeys(expected.keySet());
        entries.forEach((key, entry) -> assertThat(entry.value()).as(key).isEqualTo(expected.get(key)));
    }

    private static long startAndAddOne(RaftNode<Long, Long> node) {
        return requireNonNull(
                        node.start().then(node.ready()).then(node.propose(1L)).block(SOON))
                .result();
    }
}
