package io.reactorraft.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Java;
import io.reactorraft.server.RaftServer;
import io.reactorraft.server.Tools;
import io.reactorraft.server.cli.console.Results;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short command spends most of its time on loading classes. Unlike that time, the classes do not depend on the machine's load. */
class LeanCommandsTest {
    @Test
    void everyCommandIsMadeUnderItsOwnName() {
        Results nowhere = new Results(OutputStream.nullOutputStream());
        assertThat(CommandLineInterface.root(Map.of(), nowhere, nowhere, nowhere)
                        .getSubcommands()
                        .keySet())
                .containsExactlyElementsOf(Subcommands.NAMES);
    }

    @Test
    @Tag("slow")
    void aShortCommandLoadsNoOtherCommandNoLoggingNoMapperAndNoTls(@TempDir Path directory) {
        try (SingleServer server = new SingleServer(directory)) {
            for (String line : List.of("put a 1", "get a -o json", "members")) {
                List<String> command = Java.quick().with("-Xlog:class+load").running(RaftServer.class, line.split(" "));
                command.addAll(List.of("--endpoints", server.options.endpoints, "--timeout", "60s"));
                Tools.Result ran = Tools.run(command.toArray(String[]::new));
                assertThat(ran.code()).as(line).isZero();
                assertThat(Stream.of(
                                        ".Endpoints ",
                                        ".ServeCommand ",
                                        ".LoggerContext ",
                                        ".ObjectMapper ",
                                        ".SSLContextImpl ")
                                .filter(ran.said()::contains))
                        .as(line)
                        .containsExactly(".Endpoints ");
            }
        }
    }
}
