package io.reactorraft.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.wal.internal.files.Disk;
import java.io.IOException;
import java.nio.file.Path;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On macOS only {@code FileChannel.force} flushes the drive's cache. The JDK records each such call as an event. */
class DriveCacheTest {
    private static final int APPENDS = 10;

    @TempDir
    Path directory;

    @Test
    void eachAppendForcesTheFileWhereAMappingIsNotEnough() throws IOException {
        ChronicleLogStore store = Logs.open(directory.resolve("log"), Logs.SMALL, new Disk() {
            @Override
            public boolean syncsMappingsDurably() {
                return false;
            }
        });
        Path events = directory.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            for (int index = 1; index <= APPENDS; index++) {
                Logs.append(store, Logs.entries(index, index, 10));
            }
            recording.dump(events);
        } finally {
            Logs.close(store);
        }

        assertThat(RecordingFile.readAllEvents(events))
                .map(event -> event.getString("path"))
                .filteredOn(path -> path.startsWith(directory.toString()) && path.endsWith(".cq4"))
                .hasSizeGreaterThanOrEqualTo(APPENDS);
    }
}
