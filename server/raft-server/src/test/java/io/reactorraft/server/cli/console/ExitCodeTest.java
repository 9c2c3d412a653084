package io.reactorraft.server.cli.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import io.reactorraft.RaftException;
import io.reactorraft.server.api.Json;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.StartRefusedException.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExitCodeTest {

    private static final Path PAGE = Path.of("../docs/operating/messages.md");

    @Test
    void thePageHasEveryCode() throws IOException {
        String page = Files.readString(PAGE);
        String table = page.substring(page.indexOf("\n## Exit codes\n"), page.indexOf("\n## A member ends"));
        assertThat(Pattern.compile("(?m)^\\| (\\d) \\|")
                        .matcher(table)
                        .results()
                        .map(row -> row.group(1)))
                .containsExactly(
                        "" + ExitCode.DONE,
                        "" + ExitCode.REFUSED,
                        "" + ExitCode.USAGE,
                        "" + ExitCode.HOPELESS,
                        "" + ExitCode.NOT_APPLIED,
                        "" + ExitCode.UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({
        "LOCKED,1",
        "UNWRITABLE,1",
        "ADDRESS,1",
        "CERTIFICATE,1",
        "FOREIGN,4",
        "FLAGS,4",
        "DAMAGED,4",
        "NEWER,4",
        "WIPED,4",
        "LEFT_BEHIND,4"
    })
    void aRefusalTellsWhetherARestartHelps(Kind kind, int code) {
        StartRefusedException refused = new StartRefusedException(kind, "data/n1: is what it is", new IOException("x"));
        RaftException.Stopped stopped = new RaftException.Stopped("the node could not start", refused);
        assertThat(ExitCode.of(stopped)).isEqualTo(code);
        assertThat(ExitCode.line(stopped)).isEqualTo("data/n1: is what it is");
        assertThat(ExitCode.of(refused)).isEqualTo(code);
    }

    @Test
    void aFailureOfARunningNodeIsNoWrongUsageWhateverItsType() {
        assertThat(ExitCode.of(new IllegalArgumentException("thrown by a state machine")))
                .isEqualTo(1);
    }

    @Test
    void aFilesNameAloneIsNoMessage() {
        assertThat(ExitCode.line(new NoSuchFileException("a/b"))).isEqualTo("a/b: there is no such file or folder");
        assertThat(ExitCode.line(new UncheckedIOException("it failed", new AccessDeniedException("a"))))
                .isEqualTo("it failed: a: this user has no permission to use it");
    }

    @Test
    void anAnswerThatIsNoJsonIsToldOnce() {
        assertThat(ExitCode.line(catchIOException(() -> Json.parse(new byte[] {'<'}))))
                .containsOnlyOnce("Unexpected character")
                .doesNotContain("Exception");
    }

    @Test
    void anythingElseMayPass() {
        RaftException.Stopped failed = new RaftException.Stopped("the node failed", new IOException("No space\nleft"));
        assertThat(ExitCode.of(failed)).isEqualTo(1);
        assertThat(ExitCode.line(failed))
                .as("one line, with the cause")
                .isEqualTo("the node failed: java.io.IOException: No space left");
        assertThat(ExitCode.line(new IllegalStateException())).isEqualTo("IllegalStateException");
    }
}
