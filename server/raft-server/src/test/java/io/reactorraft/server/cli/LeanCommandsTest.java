package io.reactorraft.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Java;
import io.reactorraft.server.RaftServer;
import io.reactorraft.server.Tools;
import io.reactorraft.server.cli.console.ExitCode;
import io.reactorraft.server.cli.console.Results;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    /** At its exit, the JVM would wait for the selector of an open client. */
    @ParameterizedTest
    @ValueSource(strings = {"get a", "member list"})
    void aCommandClosesItsHttpClientsEvenIfItFails(String line) throws IOException, InterruptedException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Set<Thread> before = Thread.getAllStackTraces().keySet();
            String flags = " --timeout 50ms --endpoints 127.0.0.1:" + silent.getLocalPort();
            PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());

            assertThat(CommandLineInterface.run((line + flags).split(" "), Map.of(), nowhere, nowhere))
                    .isEqualTo(ExitCode.NOT_APPLIED);

            for (Thread thread : Thread.getAllStackTraces().keySet()) {
                if (!before.contains(thread) && thread.getName().endsWith("-SelectorManager")) {
                    assertThat(thread.join(Duration.ofSeconds(5))).isTrue();
                }
            }
        }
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
