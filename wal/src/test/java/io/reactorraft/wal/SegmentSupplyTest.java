package io.reactorraft.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.wal.fixtures.Warnings;
import io.reactorraft.wal.internal.files.Disk;
import io.reactorraft.wal.internal.files.SpareHandles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which segments are made ahead, with a background whose tasks run when the test says. */
class SegmentSupplyTest {
    private final Queue<Runnable> background = new ArrayDeque<>();
    private final List<Path> made = new ArrayList<>();
    private @Nullable Error failure;
    private final SegmentSupply supply = new SegmentSupply(
            cycle -> Path.of(cycle + SegmentName.SUFFIX),
            1,
            new SegmentSpace(1 << 20, () -> 0),
            new Disk() {
                @Override
                public void prepare(Path file, int bytes) {
                    make(file);
                }
            },
            new SpareHandles(Path.of(".")),
            background::add);

    @Test
    void theSegmentBehindIsMadeOnceHoweverOftenItIsAskedFor() {
        supply.prepareAfter(1);
        supply.prepareAfter(1);
        runBackground();

        assertThat(made).containsExactly(SegmentName.prepared(Path.of("2" + SegmentName.SUFFIX)));
        assertThat(supply.lastPrepared()).isEqualTo(2);
    }

    /** The log looks, the background gets done, the log asks: a second file would take room that the stated bound has not. */
    @Test
    void aSegmentThatGotReadyMeanwhileIsNotMadeAgainOrWaitedFor() {
        int last = supply.lastPrepared();
        supply.prepareAfter(last);
        runBackground();

        supply.prepareAfter(last);
        assertThat(supply.await(last)).isTrue();
        runBackground();

        assertThat(made).hasSize(1);
        assertThat(supply.filesAfter(1)).isEqualTo(1);
    }

    @Test
    void anOldSegmentThatCannotBeDeletedIsNamed(@TempDir Path directory) throws IOException {
        Path old = directory.resolve("old");
        Files.createDirectories(old.resolve("in the way"));
        supply.delete(old);

        assertThat(Warnings.of(SegmentSupply.class, this::runBackground))
                .singleElement()
                .asString()
                .startsWith(old + " cannot be deleted, and the next start tries again");
    }

    @Test
    void aClassThatCannotBeLoadedIsAsBadAsAFullDisk() {
        failure = new NoClassDefFoundError("too many open files");
        supply.prepareAfter(1);
        runBackground();

        assertThat(supply.diskFullReason()).contains("too many open files");
    }

    /** A cleaner of temporary files, for instance, takes the folder while the disk has room. */
    @Test
    void aFolderThatIsGoneIsNamed(@TempDir Path directory) {
        Path folder = directory.resolve("gone");
        SegmentSupply lost = new SegmentSupply(
                cycle -> folder.resolve(cycle + SegmentName.SUFFIX),
                1,
                new SegmentSpace(1 << 20, () -> 0),
                Disk.REAL,
                new SpareHandles(Path.of(".")),
                background::add);
        lost.prepareAfter(1);
        runBackground();

        assertThat(lost.diskFullReason()).contains(folder + " was deleted or unmounted", "replace this member");
    }

    private void make(Path file) {
        if (failure != null) {
            throw failure;
        }
        made.add(file);
    }

    private void runBackground() {
        Runnable task = background.poll();
        while (task != null) {
            task.run();
            task = background.poll();
        }
    }
}
