package io.reactorraft.wal;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class LateFaultTest {
    private static final int BEYOND_THE_FILE = 1 << 17;

    @SuppressWarnings("UnusedVariable") // so that no compiler leaves the read out
    private volatile byte read;

    /** So many good reads lie between the bad ones that the code is compiled meanwhile. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void theFaultOfAMappedReadComesWhereItIsRaisedInInterpretedAndInCompiledCode(@TempDir Path directory)
            throws IOException {
        try (FileChannel file = FileChannel.open(directory.resolve("mapped"), CREATE, READ, WRITE)) {
            MappedByteBuffer mapped = file.map(FileChannel.MapMode.READ_WRITE, 0, 2 * BEYOND_THE_FILE);
            file.truncate(1);
            for (int round = 0; round < 100; round++) {
                assertThat(fails(mapped, BEYOND_THE_FILE)).isTrue();
                for (int good = 0; good < 3_000; good++) {
                    assertThat(fails(mapped, 0)).isFalse();
                }
            }
        }
    }

    private boolean fails(MappedByteBuffer mapped, int at) {
        try {
            read = mapped.get(at);
            LateFault.raise();
            return false;
        } catch (InternalError fault) {
            return true;
        }
    }
}
