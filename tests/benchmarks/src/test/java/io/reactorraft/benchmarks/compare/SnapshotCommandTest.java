package io.reactorraft.benchmarks.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class SnapshotCommandTest {
    private final ByteArrayOutputStream results = new ByteArrayOutputStream();
    private final StringWriter usage = new StringWriter();
    private final CommandLine line = new CommandLine(
                    new SnapshotCommand(new PrintStream(results, true, StandardCharsets.UTF_8)))
            .setErr(new PrintWriter(usage, true));

    @Test
    @Tag("slow")
    void snapshotsAreMeasuredFromAFileAndFromAStream(@TempDir Path directory) {
        assertThat(line.execute("--state", "2", "--groups", "2", "--turns", "1", "--dir", directory.toString()))
                .as("%s", usage)
                .isZero();

        assertThat(results.toString(StandardCharsets.UTF_8))
                .containsPattern("roundTripMs=0 from=FILE groups=2 stateMiB=2 MiB/s=\\d")
                .containsPattern("roundTripMs=0 from=STREAM groups=2 stateMiB=2 MiB/s=\\d");
        assertThat(directory).as("nothing is left").isEmptyDirectory();
    }

    @Test
    void aSnapshotOfNoSizeIsRefusedInWords() {
        assertThat(line.execute("--state", "0")).isEqualTo(2);
        assertThat(usage.toString()).contains("--state must be 1 to 16384, got 0");
    }
}
