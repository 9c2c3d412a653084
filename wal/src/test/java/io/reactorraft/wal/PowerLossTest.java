package io.reactorraft.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.wal.fixtures.GatedDisk;
import io.reactorraft.wal.internal.files.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SplittableRandom;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/** Power fails during a sync: of the pages that were being written, any may have reached the disk and any not. */
class PowerLossTest {
    private static final int PAGE = 4096;
    private static final long ACKNOWLEDGED = 12;

    @TempDir
    Path directory;

    @Test
    void whateverPagesWereWrittenAllThatWasAcknowledgedIsThereAndNothingElseThanWasAppended() throws IOException {
        Path log = directory.resolve("log");
        GatedDisk disk = new GatedDisk();
        ChronicleLogStore store = Logs.open(log, Logs.SMALL, disk);
        for (long index = 1; index <= ACKNOWLEDGED; index++) {
            Logs.append(store, Logs.entries(index, index, 700));
        }
        Path before = Logs.copy(log, directory.resolve("before"));
        disk.hold();
        Mono<Void> unsynced =
                store.append(Logs.GROUP, Logs.UNCHANGED, Logs.entries(ACKNOWLEDGED + 1, ACKNOWLEDGED + 20, 1_500));
        unsynced.subscribe();
        disk.awaitSync();
        Path during = Logs.copy(log, directory.resolve("during"));
        disk.release();
        unsynced.block(Logs.SOON);
        Logs.close(store);

        assertThat(Logs.segments(log)).as("all of it lies in one segment").hasSize(1);
        Path segment = log.relativize(Logs.segments(log).get(0));
        byte[] old = Files.readAllBytes(before.resolve(segment));
        byte[] next = Files.readAllBytes(during.resolve(segment));
        for (long seed = 1; seed <= 100; seed++) {
            Path image = Logs.copy(before, directory.resolve("seed-" + seed));
            Files.write(image.resolve(segment), mix(old, next, new SplittableRandom(seed)));
            ChronicleLogStore found = Logs.open(image);
            long last = found.view(Logs.GROUP).lastIndex();

            assertThat(last).as("seed %d", seed).isBetween(ACKNOWLEDGED, ACKNOWLEDGED + 20);
            assertThat(Logs.read(found, 1, last + 1))
                    .as("seed %d", seed)
                    .allMatch(entry ->
                            entry.equals(Logs.entry(entry.getIndex(), entry.getIndex() > ACKNOWLEDGED ? 1_500 : 700)))
                    .hasSize((int) last);
            Logs.close(found);
        }
    }

    private static byte[] mix(byte[] old, byte[] next, SplittableRandom random) {
        byte[] mixed = Arrays.copyOf(old, next.length);
        for (int page = 0; page < next.length; page += PAGE) {
            if (random.nextBoolean()) {
                System.arraycopy(next, page, mixed, page, Math.min(PAGE, next.length - page));
            }
        }
        return mixed;
    }

    /** On macOS only {@code FileChannel.force} flushes the drive's cache. The JDK records each such call as an event. */
    @Test
    void eachAppendForcesTheFileWhereAMappingIsNotEnough(@TempDir Path folder) throws IOException {
        ChronicleLogStore store = Logs.open(folder.resolve("log"), Logs.SMALL, new Disk() {
            @Override
            public boolean syncsMappingsDurably() {
                return false;
            }
        });
        Path events = folder.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            for (int index = 1; index <= 10; index++) {
                Logs.append(store, Logs.entries(index, index, 10));
            }
            recording.dump(events);
        } finally {
            Logs.close(store);
        }

        assertThat(RecordingFile.readAllEvents(events))
                .map(event -> event.getString("path"))
                .filteredOn(path -> path.startsWith(folder.toString()) && path.endsWith(".cq4"))
                .hasSizeGreaterThanOrEqualTo(10);
    }
}
