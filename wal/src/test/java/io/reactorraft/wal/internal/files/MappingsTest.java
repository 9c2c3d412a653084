package io.reactorraft.wal.internal.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Path;
import net.openhft.chronicle.core.io.IORuntimeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MappingsTest {
    private static final Path FILE = Path.of("data", "segment");

    @ParameterizedTest
    @CsvSource({"File too large, ulimit -f", "Map failed, ulimit -v", "Invalid argument, refuses mmap"})
    void theSystemsAnswerIsFoundBelowChroniclesWords(String answer, String advice) {
        Throwable failure = catchThrowable(() -> Mappings.of(FILE, () -> {
            throw new IORuntimeException(
                    "Failed to acquireByteStore", new IOException("Failed to resize", new IOException(answer)));
        }));

        assertThat(SystemErrors.explain(failure))
                .contains(FILE + " cannot be mapped into memory: " + answer, advice)
                .doesNotContain("acquireByteStore");
    }

    @Test
    void aFailureThatTheSystemDidNotCauseIsNotBlamedOnIt() {
        IllegalStateException closed = new IllegalStateException("closed");

        assertThatThrownBy(() -> Mappings.of(FILE, () -> {
                    throw closed;
                }))
                .isSameAs(closed);
    }
}
