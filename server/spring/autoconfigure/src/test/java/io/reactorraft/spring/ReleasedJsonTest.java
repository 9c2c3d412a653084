package io.reactorraft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.reactorraft.RaftNode;
import io.reactorraft.harness.ZippedFolder;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.ClassUtils;

/**
 * Each Jackson reads the snapshot and the log that a {@link JsonMachine} of release 0.7 wrote with either Jackson, because an upgrade of
 * Spring Boot changes the Jackson. {@code tests/released/RecordJsonMachine.java} wrote the files.
 */
@Tag("slow")
class ReleasedJsonTest {
    private static final Path RECORD = Path.of("../../../tests/released/f709ec6e");
    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    /** Jackson 3 is the default wherever it is on the class path. */
    @ParameterizedTest
    @ValueSource(strings = {"jackson-2", "jackson-3"})
    void theDefaultCodecsReadTheWholeState(String writer) throws IOException {
        assertOpensWhole(writer, new RecordedWarehouse());
    }

    @ParameterizedTest
    @ValueSource(strings = {"jackson-2", "jackson-3"})
    void jackson2ReadsTheWholeState(String writer) throws IOException {
        assumeTrue(
                ClassUtils.isPresent("com.fasterxml.jackson.databind.ObjectMapper", null),
                "an application on this Spring Boot has no Jackson 2");
        assertOpensWhole(writer, new RecordedWarehouse(new Jackson2Codecs()));
    }

    private void assertOpensWhole(String writer, RecordedWarehouse machine) throws IOException {
        ZippedFolder.extract(RECORD.resolve(writer + ".zip"), directory);
        RaftNode<?, ?> node = RaftNode.builder("n1", machine)
                .clusterId("released")
                .members("n1=127.0.0.1:19710")
                .listen("127.0.0.1:" + FreePorts.one())
                .dataDir(directory)
                .build();
        try {
            assertThat(node.start()
                            .then(node.ready())
                            .then(node.read(machine::state))
                            .block(SOON))
                    .hasToString(
                            Files.readString(RECORD.resolve(writer + ".txt")).strip());
        } finally {
            node.stop().block(SOON);
        }
    }
}
