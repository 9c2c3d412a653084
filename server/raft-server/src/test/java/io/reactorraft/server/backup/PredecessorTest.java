package io.reactorraft.server.backup;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PredecessorTest {

    @Test
    void aDamagedFileIsNamedWithTheWayOut(@TempDir Path dataDir) throws IOException {
        Path file = Files.write(dataDir.resolve("restored-from"), new byte[16]);

        assertThatThrownBy(() -> Predecessor.tags(dataDir))
                .hasMessageContainingAll(file.toString(), "You may remove it");
    }
}
