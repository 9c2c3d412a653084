package io.reactorraft.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.Java;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The full campaign sends 2 GiB, and the sample twice the heap. On a quiet machine, {@code -Draft.snapshot.mib=2048} also judges the
 * delay of heartbeats.
 */
class BigSnapshotTest {

    private static final int MIB = Integer.getInteger("raft.snapshot.mib", Campaigns.share(2_048, 256));
    private static final boolean MEASURES = Integer.getInteger("raft.snapshot.mib", 0) >= 1_024;

    /** On a machine that has nothing else to do. */
    private static final long MAX_P99_MICROS = 10_000;

    private static final long MAX_RESIDENT_KIB = 512 << 10;

    @Tag("campaign")
    @Test
    void aSnapshotLargerThanTheMemoryArrivesThoughItsConnectionBreaksHalfWay(@TempDir Path directory)
            throws IOException, InterruptedException {
        Path out = directory.resolve("out");
        Java java = MEASURES ? Java.plain() : Java.quick();
        Process process = new ProcessBuilder(java.with("-Xmx128m", "-XX:MaxDirectMemorySize=128m")
                        .running(BigSnapshot.class, String.valueOf(MIB)))
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start();

        boolean ended = process.waitFor(10, TimeUnit.MINUTES);
        process.destroyForcibly();

        List<String> lines = Files.readAllLines(out);
        assertThat(ended).as("%s MiB took more than 10 min: %s", MIB, lines).isTrue();
        assertThat(process.exitValue()).as("%s", lines).isZero();
        assertThat(lines).contains("arrived whole");
        lines.forEach(System.out::println);
        if (MEASURES) {
            String heartbeats = lines.stream()
                    .filter(line -> line.startsWith("p99 of "))
                    .findFirst()
                    .orElseThrow();
            assertThat(Long.parseLong(heartbeats.replaceAll(".*: | us", "")))
                    .as(heartbeats)
                    .isLessThan(MAX_P99_MICROS);
        }
        assertThat(Long.parseLong(lines.get(lines.size() - 1)))
                .as("KiB of memory at most, for %s MiB", MIB)
                .isLessThan(MAX_RESIDENT_KIB);
    }
}
