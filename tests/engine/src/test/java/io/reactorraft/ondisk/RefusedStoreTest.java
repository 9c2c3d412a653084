package io.reactorraft.ondisk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.Told;
import io.reactorraft.internal.state.Note;
import io.reactorraft.proto.StoreNote;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.StartRefusedException.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store that does not fit its log is refused with the cause, and stays as it is. */
class RefusedStoreTest {
    @TempDir
    Path root;

    private NodesOnDisk stoppedAfter(int commands) {
        NodesOnDisk nodes = new NodesOnDisk(root, 1, NodesOnDisk.SHORT_LOG).started();
        nodes.write(0, commands);
        nodes.stop("n1");
        return nodes;
    }

    private static Path file(NodesOnDisk nodes) {
        return nodes.folder("n1").resolve(JournalOnDisk.FILE);
    }

    private Map<Path, String> files() throws IOException {
        Map<Path, String> all = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path each : paths.toList()) {
                all.put(each, Files.isDirectory(each) ? "" : Files.readString(each));
            }
        }
        return all;
    }

    private void assertRefused(NodesOnDisk nodes, Kind kind, String cause) throws IOException {
        Map<Path, String> before = files();
        Told<Void> start = nodes.start("n1");
        nodes.pass(10);

        assertThat(start.error())
                .cause()
                .isInstanceOfSatisfying(
                        StartRefusedException.class,
                        refused -> assertThat(refused.kind()).isEqualTo(kind))
                .hasMessageContaining(nodes.folder("n1").toString())
                .hasMessageContaining(cause);
        assertThat(files()).isEqualTo(before);
        assertThat(nodes.store("n1").calls).isIn(List.of(), List.of("open", "close"));
    }

    @Test
    void aMissingStoreIsRefusedOnceTheLogCountsOnIt() throws IOException {
        NodesOnDisk nodes = stoppedAfter(50);
        Files.delete(file(nodes));
        assertRefused(nodes, Kind.DAMAGED, "is missing");
    }

    @Test
    void aMissingStoreIsMadeAgainFromAWholeLog() throws IOException {
        NodesOnDisk nodes = stoppedAfter(2);
        Files.delete(file(nodes));
        assertThat(nodes.started().store("n1").commands).containsExactly("w0", "w1");
    }

    @Test
    void aStoreThatWasNotFinishedIsNotEvenOpened() throws IOException {
        NodesOnDisk nodes = stoppedAfter(2);
        Files.writeString(file(nodes), "half of a file");
        Path unfinished = Files.createFile(nodes.folder("n1").resolveSibling("default.unfinished"));

        assertThat(nodes.started().store("n1").commands).containsExactly("w0", "w1");
        assertThat(unfinished).doesNotExist();
    }

    @Test
    void anOldCopyOfTheStoreIsRefused() throws IOException {
        NodesOnDisk nodes = stoppedAfter(2);
        String old = Files.readString(file(nodes));
        nodes.started().write(2, 50);
        nodes.stop("n1");
        Files.writeString(file(nodes), old);
        assertRefused(nodes, Kind.DAMAGED, "but the log counts on it");
    }

    @Test
    void anOldCopyOfTheLogIsRefused() throws IOException {
        NodesOnDisk nodes = stoppedAfter(2);
        Runnable putBack = nodes.cluster.log("n1").copied();
        nodes.started().write(2, 4);
        nodes.stop("n1");
        putBack.run();
        assertRefused(nodes, Kind.DAMAGED, "but the log ends at");
    }

    @Test
    void theStoreOfAnotherDataDirectoryIsRefused() throws IOException {
        NodesOnDisk nodes = stoppedAfter(2);
        changeNote(nodes, note -> note.setDataId(ByteString.copyFromUtf8("another")));
        assertRefused(nodes, Kind.FOREIGN, "another data directory");
    }

    @Test
    void theStoreOfAnotherGroupIsRefused() throws IOException {
        NodesOnDisk nodes = stoppedAfter(2);
        changeNote(nodes, note -> note.getSnapshotBuilder().setGroupId("orders"));
        assertRefused(nodes, Kind.FOREIGN, "belongs to the group 'orders'");
    }

    @Test
    void aStoreOfAnotherHistoryIsRefused() throws IOException {
        NodesOnDisk nodes = stoppedAfter(2);
        changeNote(nodes, note -> note.getSnapshotBuilder().setTerm(99));
        assertRefused(nodes, Kind.DAMAGED, "of term 99");
    }

    @Test
    void aStoreThatCannotBeOpenedIsNotEmptied() throws IOException {
        NodesOnDisk nodes = stoppedAfter(2);
        Files.writeString(file(nodes), "no digits");
        assertRefused(nodes, Kind.STATE_MACHINE, "cannot open its store");
    }

    @Test
    void aStoreThatCannotBeMadeIsNamed() throws IOException {
        NodesOnDisk nodes = stoppedAfter(2);
        Path stores = Objects.requireNonNull(nodes.folder("n1").getParent());
        Files.move(stores, root.resolve("away"));
        Files.writeString(stores, "a file in the place of the folder");

        Told<Void> start = nodes.start("n1");
        nodes.pass(10);

        assertThat(start.error()).hasMessageContaining(nodes.folder("n1").toString());
        assertThat(nodes.store("n1").calls).isEmpty();
    }

    private static void changeNote(NodesOnDisk nodes, Consumer<StoreNote.Builder> change) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(file(nodes)));
        StoreNote.Builder note =
                Note.decode(ByteBuffer.wrap(HexFormat.of().parseHex(lines.get(0))), file(nodes)).body().toBuilder();
        change.accept(note);
        lines.set(0, HexFormat.of().formatHex(new Note(note.build()).encode().array()));
        Files.write(file(nodes), lines);
    }
}
