package io.reactorraft.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.rsocket.internal.tls.Reloaded;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A token whose line is gone stops working, whatever else is wrong with the edited file. */
class TokenFileTest {
    private Path file;
    private Reloaded<Tokens> tokens;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        file = Files.writeString(directory.resolve("tokens"), "kept write shop\nrevoked write orders\n");
        tokens = new Reloaded<>(new TokenFile(file, false));
        tokens.first().block(Duration.ofSeconds(60));
    }

    @ParameterizedTest
    @ValueSource(strings = {"typo wirte", "revoked write orders/", "revoked write: orders"})
    void theValidLinesCountBesideABadLine(String bad) throws IOException {
        Files.writeString(file, "kept write shop\n" + bad + "\nadded read\n");

        assertThat(admittedAfter(2)).containsExactly("kept", "added");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "# kept write shop", "k\0e\0p\0t\0"})
    void aFileWithoutAValidLineAdmitsNobody(String content) throws IOException {
        Files.writeString(file, content);

        assertThat(admittedAfter(2)).isEmpty();
    }

    @Test
    void aTokenWithTwoLinesHasTheRightsOfNeither() throws IOException {
        Files.writeString(file, "kept write shop\nrevoked admin\nrevoked read\nrevoked write\n");

        assertThat(admittedAfter(2)).containsExactly("kept");
    }

    @Test
    void aDeletedFileAdmitsNobodyUntilItIsBack() throws IOException {
        Files.delete(file);
        assertThat(admittedAfter(2)).isEmpty();

        Files.writeString(file, "kept write shop");
        assertThat(admittedAfter(1)).containsExactly("kept");
    }

    @Test
    void aFileThatIsBeingWrittenLocksNobodyOut() throws IOException {
        Files.writeString(file, "");
        assertThat(admittedAfter(1)).containsExactly("kept", "revoked");

        Files.writeString(file, "kept write shop");
        assertThat(admittedAfter(1)).containsExactly("kept");
    }

    private List<String> admittedAfter(int polls) {
        for (int poll = 0; poll < polls; poll++) {
            tokens.look();
        }
        return Stream.of("kept", "revoked", "added")
                .filter(token -> tokens.now().ofToken(token) != null)
                .toList();
    }
}
