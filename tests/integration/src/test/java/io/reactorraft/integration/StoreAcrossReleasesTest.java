package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.DiskStateMachine;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.server.store.KeyValueStore;
import io.reactorraft.spi.LogStore;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import io.reactorraft.wal.ChronicleLogStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A directory of a release changes over to a state machine on disk, and back. The release never takes a thin snapshot for an empty state. */
@FullCampaign
class StoreAcrossReleasesTest {
    private static final String ID = "n1";
    private static final String CLUSTER = "stores";

    private final Released released = Released.latest();

    @TempDir
    Path directory;

    @Test
    void aReleaseRefusesAThinSnapshotAndOpensAFullOne() {
        List<Integer> ports = FreePorts.find(2);
        try (MemberProcesses members =
                new MemberProcesses(directory, CLUSTER, ports.subList(0, 1), ports.subList(1, 2))) {
            members.start(ID, released.server());
            members.awaitReady(ID);
            members.json(ID, "PUT", "/v1/kv/a", "value");
            members.json(ID, "POST", "/v1/snapshot", "");
            members.json(ID, "PUT", "/v1/kv/b", "value");
            members.stop(ID);

            runOnDisk(members, (node, log) -> {
                members.await("a thin snapshot", () -> {
                    node.propose(put("c")).block(SOON);
                    return log.snapshotMark("default").getThinFormat() > 0;
                });
            });
            members.start(ID, released.server());
            assertThat(members.process(ID).awaitExit(SOON)).isNotZero();
            assertThat(members.process(ID).everything()).contains("DiskStateMachine");

            runOnDisk(
                    members,
                    (node, log) -> node.snapshot().then(node.propose(put("d"))).block(SOON));
            members.start(ID, released.server());
            members.awaitReady(ID);
            assertThat(members.get(ID, "/v1/kv").path("entries").findValuesAsString("key"))
                    .containsExactly("a", "b", "c", "d");
            members.stop(ID);
            assertThat(members.process(ID).everything()).doesNotContain(" ERROR ");
        }
    }

    private static Command put(String key) {
        Command.Builder command = Command.newBuilder();
        command.getPutBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8("x".repeat(4000)));
        return command.build();
    }

    private static void runOnDisk(MemberProcesses members, BiConsumer<RaftNode<Command, ?>, LogStore> work) {
        LogStore log = new ChronicleLogStore();
        RaftNodeBuilder<Command, ?> builder = RaftNode.builder(ID, new KeysInAFile())
                .clusterId(CLUSTER)
                .members(members.initialCluster())
                .config(RaftConfig.defaults()
                        .withTimeouts(Duration.ofMillis(20), Duration.ofMillis(200))
                        .withSnapshotLogBytes(16 << 10))
                .logStore(log)
                .dataDir(members.dataDir(ID));
        RaftNode<Command, ?> node =
                builder.part("coordination", Coordination.state()).build();
        try {
            node.start().then(node.ready()).block(SOON);
            work.accept(node, log);
        } finally {
            node.stop().then(log.close()).block(SOON);
        }
    }

    /** The server's state machine, which each commit writes to a file. It is enough for a test without crashes. */
    private static final class KeysInAFile implements DiskStateMachine<Command, Result> {
        private KeyValueStore keys = new KeyValueStore();
        private Path file = Path.of("");

        @Override
        public Optional<ByteBuffer> open(Path directory) throws IOException {
            keys = new KeyValueStore();
            file = directory.resolve("keys");
            if (!Files.exists(file)) {
                return Optional.empty();
            }
            List<ByteBuffer> buffers = new ArrayList<>();
            try (InputStream in = Files.newInputStream(file)) {
                while (in.available() > 0) {
                    buffers.add(BytesValue.parseDelimitedFrom(in).getValue().asReadOnlyByteBuffer());
                }
            }
            keys.restore(Flux.fromIterable(buffers).skip(1)).block(SOON);
            return Optional.of(buffers.get(0));
        }

        @Override
        public void commit(ByteBuffer note) throws IOException {
            Flux<ByteString> buffers = keys.snapshot().startWith(note).map(ByteString::copyFrom);
            try (OutputStream out = Files.newOutputStream(file)) {
                for (ByteString each : requireNonNull(buffers.collectList().block(SOON))) {
                    BytesValue.of(each).writeDelimitedTo(out);
                }
            }
        }

        @Override
        public void close() {}

        @Override
        public Result apply(Committed<Command> entry) {
            return keys.apply(entry);
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return keys.snapshot();
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            return keys.restore(snapshot);
        }

        @Override
        public Codec<Command> commandCodec() {
            return keys.commandCodec();
        }

        @Override
        public Codec<Result> resultCodec() {
            return keys.resultCodec();
        }
    }
}
