package io.reactorraft.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CannotRunExceptionTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "DIR/plain | 126 | may not be run",
                "plain | 126 | may not be run",
                "DIR/ | 126 | is a folder",
                "DIR/none | 127 | is not a command",
                "none | 127 | is not a command",
                "windows | 127 | needs '/bin/sh\\r', which is not here",
                "busy | 126 | cannot be started: in words of this Java",
            })
    void theFilesTellWhyAndNotTheWordsOfJava(String command, int code, String why, @TempDir Path folder)
            throws IOException {
        write(folder.resolve("plain"), "true", "rw-r--r--");
        write(folder.resolve("windows"), "#!/bin/sh\r\ntrue\r\n", "rwxr-xr-x");
        write(folder.resolve("busy"), "#!/bin/sh -e\n", "rwxr-xr-x");

        CannotRunException told = CannotRunException.of(
                command.replace("DIR", folder.toString()),
                folder.resolve("empty") + ":" + folder,
                new IOException("in words of this Java"));

        assertThat(told.exitCode()).isEqualTo(code);
        assertThat(told).hasMessageContaining(why);
    }

    private static void write(Path file, String text, String permissions) throws IOException {
        Files.setPosixFilePermissions(Files.writeString(file, text), PosixFilePermissions.fromString(permissions));
    }
}
