package io.reactorraft.ondisk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Applied;
import io.reactorraft.Codec;
import io.reactorraft.Discovery;
import io.reactorraft.RaftException;
import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.SavedState;
import io.reactorraft.VirtualCluster;
import io.reactorraft.spi.LogStore;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemoryNetwork;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** Nodes from the builder, on real threads: which forms may have a store, what becomes of its directory, and backups. */
class FormsWithStoreTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    private final InMemoryNetwork network = new InMemoryNetwork(Schedulers.parallel(), 1);

    @TempDir
    Path root;

    private RaftNodeBuilder<String, Long> builder(String directory, JournalOnDisk store) {
        InMemoryDisk disk = new InMemoryDisk();
        return builder(directory, store, disk);
    }

    private RaftNodeBuilder<String, Long> builder(String directory, JournalOnDisk store, InMemoryDisk disk) {
        return RaftNode.builder("n1", store)
                .members("n1=" + directory + ":7000")
                .dataDir(root.resolve(directory))
                .transport(network.transport())
                .ownLogStore(new InMemoryLogStore(disk))
                .snapshotStore(new InMemorySnapshotStore(disk));
    }

    private static RaftNode<String, Long> ready(RaftNodeBuilder<String, Long> builder) {
        RaftNode<String, Long> node = builder.build();
        node.start().then(node.ready()).block(SOON);
        return node;
    }

    @Test
    void formsWithoutALastingDiskAreRefusedWhenTheNodeIsBuilt() {
        JournalOnDisk store = new JournalOnDisk("n1");
        Discovery discovery = Discovery.inStore(new InMemoryGroupStore());
        LogStore unsynced = (LogStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LogStore.class}, (proxy, method, arguments) -> false);

        assertThatThrownBy(() ->
                        RaftNode.builder(discovery, store).stateMayBeLost().build())
                .hasMessageContaining("use fixed members");
        assertThatThrownBy(() -> builder("a", store).logStore(unsynced).build())
                .hasMessageContaining("syncEntries must be true");
        assertThatThrownBy(() -> RaftNode.standalone().part("orders", store).build())
                .hasMessageContaining("the part 'orders' is a DiskStateMachine");
        assertThat(store.calls).isEmpty();
    }

    @Test
    void aStandaloneNodeHasATemporaryStore() {
        JournalOnDisk store = new JournalOnDisk("n1");
        RaftNode<String, Long> node = ready(RaftNode.standalone(store).dataDir(root));
        assertThat(node.propose("one").map(Applied::result).block(SOON)).isOne();
        assertThat(store.directory()).startsWith(root);

        node.stop().block(SOON);
        assertThat(store.calls).startsWith("open", "commit", "snapshot").endsWith("close");
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void aHostDeletesTheStoreWithItsGroup() {
        InMemoryDisk disk = new InMemoryDisk();
        RaftHost host = RaftHost.builder("n1")
                .members("n1=a:7000")
                .dataDir(root)
                .transport(network.transport())
                .logStore(new InMemoryLogStore(disk))
                .snapshotStore(new InMemorySnapshotStore(disk))
                .build();
        for (int life = 0; life < 2; life++) {
            RaftNode<String, Long> node = ready(host.group("orders", new JournalOnDisk("n1")));
            assertThat(node.propose("one").map(Applied::result).block(SOON)).isOne();
            assertThat(root.resolve("stores/orders")).isNotEmptyDirectory();
            node.stop().then(host.delete("orders")).block(SOON);
            assertThat(root.resolve("stores")).isEmptyDirectory();
            host.reuse("orders").block(SOON);
        }
        host.stop().block(SOON);
    }

    @Test
    void aNewGroupBeginsWithABackup() {
        RaftNode<String, Long> node =
                ready(builder("a", new JournalOnDisk("n1")).part("part", new VirtualCluster.Journal("n1")));
        Path file = root.resolve("backup.zip");
        node.backup(file).block(SOON);
        node.propose("one")
                .then(node.part(VirtualCluster.Journal.class).propose("of the part"))
                .block(SOON);
        node.backup(file).then(node.stop()).block(SOON);

        InMemoryDisk disk = new InMemoryDisk();
        InMemorySnapshotStore snapshots = new InMemorySnapshotStore(disk);
        JournalOnDisk store = new JournalOnDisk("n1");
        VirtualCluster.Journal part = new VirtualCluster.Journal("n1");
        builder("b", store, disk)
                .snapshotStore(snapshots)
                .part("part", part)
                .found(SavedState.read(file), Map.of("part", SavedState.read(file, "part")))
                .then(snapshots.close())
                .block(SOON);
        RaftNode<String, Long> founded = ready(builder("b", store, disk).part("part", part));
        founded.propose("two").then(founded.stop()).block(SOON);

        assertThat(store.commands).containsExactly("one", "two");
        assertThat(store.begunAnew).hasSize(1);
        assertThat(part.commands).containsExactly("of the part");
    }

    @Test
    void aBackupWithAnyDamagedByteGivesTheWholeStateOrAnError() throws IOException {
        RaftNode<String, Long> node = ready(builder("a", new JournalOnDisk("n1")));
        Path file = root.resolve("backup.zip");
        node.proposeAll(Flux.just("one", "", "three"))
                .then(node.backup(file))
                .then(node.stop())
                .block(SOON);
        Mono<List<String>> read =
                SavedState.read(file).map(Codec.utf8()::decode).collectList();
        assertThat(read.block(SOON)).containsExactly("one", "", "three");

        byte[] whole = Files.readAllBytes(file);
        for (int at = 0; at < whole.length; at++) {
            byte[] damaged = whole.clone();
            damaged[at] ^= 1;
            Files.write(file, damaged);
            assertThat(read.onErrorComplete().block(SOON)).isIn(null, List.of("one", "", "three"));
        }
    }

    @Test
    void aSnapshotIsReleasedOnlyAfterTheReadThatRuns() {
        JournalOnDisk store = new JournalOnDisk("n1");
        Sinks.Empty<Void> reading = Sinks.empty();
        Sinks.Empty<Void> read = Sinks.empty();
        store.snapshotEnd = Flux.generate(sink -> {
            reading.tryEmitEmpty();
            read.asMono().toFuture().join(); // as a native read, this does not mind an interrupt
            sink.next(ByteBuffer.allocate(1));
        });
        RaftNode<String, Long> node = ready(builder("a", store));
        Disposable backup = node.backup(root.resolve("backup.zip")).subscribe();
        reading.asMono().block(SOON);

        backup.dispose();
        assertThat(store.calls).doesNotContain("cancel");
        read.tryEmitEmpty();
        node.stop().block(SOON);
        assertThat(store.calls).endsWith("cancel", "close");
    }

    @Test
    void aBackupThatFailsLeavesTheOldFileAndNoOther() throws IOException {
        JournalOnDisk store = new JournalOnDisk("n1");
        store.snapshotEnd = Flux.error(new IOException("a bad sector"));
        RaftNode<String, Long> node = ready(builder("a", store));
        Path file =
                Files.writeString(Files.createDirectory(root.resolve("backups")).resolve("backup.zip"), "old");

        StepVerifier.create(node.backup(root.resolve("nowhere/backup.zip")))
                .expectError(NoSuchFileException.class)
                .verify(SOON);
        assertThat(store.calls).doesNotContain("snapshot");
        StepVerifier.create(node.backup(file))
                .expectErrorMessage("a bad sector")
                .verify(SOON);
        node.stop().block(SOON);

        assertThat(root.resolve("backups").toFile().list()).containsExactly("backup.zip");
        assertThat(file).hasContent("old");
    }

    @Test
    void oneBackupIsWrittenAtATimeAndAStopEndsIt() {
        JournalOnDisk store = new JournalOnDisk("n1");
        Sinks.Empty<Void> begun = Sinks.empty();
        store.snapshotEnd = Flux.<ByteBuffer>never().doOnSubscribe(reading -> begun.tryEmitEmpty());
        RaftNode<String, Long> node = ready(builder("a", store));
        Mono<Void> first = node.backup(root.resolve("first.zip")).cache();
        first.onErrorComplete().subscribe();
        begun.asMono().block(SOON);

        StepVerifier.create(node.backup(root.resolve("second.zip")))
                .expectError(RaftException.Overloaded.class)
                .verify(SOON);
        node.stop().block(SOON);

        StepVerifier.create(first).expectError(RaftException.class).verify(SOON);
        assertThat(store.calls).endsWith("cancel", "close");
        assertThat(root.toFile().list()).containsExactly("a");
    }
}
