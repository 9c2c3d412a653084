package io.reactorraft.internal.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.SavedState;
import io.reactorraft.VirtualCluster.Journal;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemoryNetwork;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** A release must not found a group from a state whose rules it does not know, or from only a part of a backup. */
class BackupVersionTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    @TempDir
    Path root;

    private int nodes;

    private static Journal release(int version, int wanted) {
        return new Journal("n1") {
            @Override
            public int version() {
                return version;
            }

            @Override
            public int wantedVersion() {
                return wanted;
            }
        };
    }

    private RaftNodeBuilder<String, Long> builder(Journal own, Journal part) {
        return builder(own).part("visitors", part);
    }

    private RaftNodeBuilder<String, Long> builder(Journal own) {
        InMemoryDisk disk = new InMemoryDisk();
        return RaftNode.builder("n1", own)
                .members("n1=a:7000")
                .dataDir(root.resolve("node-" + ++nodes))
                .transport(new InMemoryNetwork(Schedulers.parallel(), 1).transport())
                .ownLogStore(new InMemoryLogStore(disk))
                .snapshotStore(new InMemorySnapshotStore(disk));
    }

    private Path backup(Journal own, Journal part) {
        RaftNode<String, Long> node = builder(own, part).build();
        Path file = root.resolve("backup.zip");
        node.start()
                .then(node.ready())
                .then(node.propose("first"))
                .then(node.part(Journal.class).propose("first"))
                .then(node.backup(file))
                .then(node.stop())
                .block(SOON);
        return file;
    }

    private Mono<Void> found(Path file, int version, int versionOfPart) {
        return builder(release(version, version), release(versionOfPart, versionOfPart))
                .found(SavedState.read(file), Map.of("visitors", SavedState.read(file, "visitors")));
    }

    private static void assertRefused(Mono<Void> founding, String... words) {
        StepVerifier.create(founding)
                .expectErrorSatisfies(error -> assertThat(error)
                        .isInstanceOf(StartRefusedException.class)
                        .hasMessageContainingAll(words))
                .verify(SOON);
    }

    @Test
    void eachStateMachineMustKnowItsVersion() {
        Path file = backup(release(2, 2), release(3, 3));

        assertRefused(found(file, 1, 3), "version 2 of the rules of the state machine", "up to 1");
        assertRefused(found(file, 2, 2), "version 3 of the rules of the part 'visitors'", "up to 2");
        StepVerifier.create(found(file, 2, 4)).expectComplete().verify(SOON);
    }

    @Test
    void aVersionThatIsNotInEffectDoesNotCount() {
        Path file = backup(release(1, 1), release(2, 1));

        StepVerifier.create(found(file, 1, 1)).expectComplete().verify(SOON);
    }

    @Test
    void aBackupWithoutVersionsIsAccepted() throws IOException {
        Path file = backup(release(2, 2), release(2, 2));
        try (FileSystem zip = FileSystems.newFileSystem(file)) { // as release 0.7 writes it
            Files.delete(zip.getPath("backup-1/application/version"));
            Files.delete(zip.getPath("backup-1/parts/visitors/version"));
        }

        StepVerifier.create(found(file, 1, 1)).expectComplete().verify(SOON);
    }

    @Test
    void noPartIsLeftEmptyUnlessTheCallerSaysSo() {
        Path file = backup(release(1, 1), release(1, 1));
        Flux<ByteBuffer> state = SavedState.read(file);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> builder(release(1, 1), release(1, 1)).found(Flux.empty()))
                .withMessageContainingAll("[visitors]", "found(state, ofParts)");
        assertRefused(builder(release(1, 1)).found(state), "[visitors], which would be lost");
        assertRefused(builder(release(1, 1), release(1, 1)).found(state, Map.of()), "[visitors], which would be lost");

        assertRefused(builder(release(1, 1)).found(state, Map.of()), "SavedState.drop()");

        Map<String, Flux<ByteBuffer>> dropped = Map.of("visitors", SavedState.drop());
        StepVerifier.create(builder(release(1, 1)).found(state, dropped))
                .expectComplete()
                .verify(SOON);
        StepVerifier.create(builder(release(1, 1), release(1, 1)).found(state, dropped))
                .expectComplete()
                .verify(SOON);
    }
}
