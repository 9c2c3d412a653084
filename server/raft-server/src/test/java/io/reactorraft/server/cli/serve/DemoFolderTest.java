package io.reactorraft.server.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.reactorraft.server.member.ServerConfig;
import io.reactorraft.spi.internal.HostPort;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DemoFolderTest {

    @TempDir
    Path directory;

    @Test
    void aTemporaryFolderGoesWithAllThatIsInIt() throws IOException {
        Path path;
        try (DemoFolder folder = DemoFolder.open(null, 3)) {
            path = folder.path();
            Files.createDirectories(path.resolve("n1/wal"));
            Files.writeString(path.resolve("n1/wal/x"), "x");
        }
        assertThat(path).doesNotExist();
    }

    @Test
    void aFolderThatStaysKeepsTheAddresses() {
        List<ServerConfig> first;
        try (DemoFolder folder = DemoFolder.open(directory, 3)) {
            first = folder.configs(8001);
        }
        try (DemoFolder folder = DemoFolder.open(directory, 3)) {
            assertThat(folder.configs(8001))
                    .extracting(ServerConfig::initialCluster)
                    .containsOnly(first.get(0).initialCluster());
        }
        assertThat(first).extracting(ServerConfig::id).containsExactly("n1", "n2", "n3");
        assertThat(first).extracting(config -> config.httpListen().port()).containsExactly(8001, 8002, 8003);
        assertThat(first).extracting(ServerConfig::peerListen).doesNotHaveDuplicates();
        assertThat(first).extracting(ServerConfig::dataDir).contains(directory.resolve("n2"));
    }

    @Test
    void portZeroPicksFreeOnes() {
        try (DemoFolder folder = DemoFolder.open(null, 2)) {
            assertThat(folder.configs(0))
                    .flatExtracting(
                            ServerConfig::peerListen,
                            ServerConfig::httpListen,
                            config -> config.ports().rsocket())
                    .doesNotHaveDuplicates()
                    .doesNotContainNull()
                    .doesNotContain(new HostPort("127.0.0.1", 0));
        }
    }

    @Test
    void thePortForTheJavaClientIsAThousandHigherIfThatIsFree() throws IOException {
        int port = FreePorts.one();
        HostPort wanted = new HostPort("127.0.0.1", port);
        try (DemoFolder folder = DemoFolder.open(null, 1)) {
            assertThat(folder.configs(port - 1000).get(0).ports().rsocket()).isEqualTo(wanted);
            try (DemoPorts another = new DemoPorts()) {
                another.preferably(port);
                assertThat(folder.configs(port - 1000).get(0).ports().rsocket())
                        .isNotNull()
                        .isNotEqualTo(wanted);
            }
            assertThat(folder.configs(HostPort.MAX_PORT).get(0).ports().rsocket())
                    .isNotNull();
        }
    }

    @Test
    void aFolderThatIsNoneIsNamed() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "x");
        assertThatExceptionOfType(UncheckedIOException.class)
                .isThrownBy(() -> DemoFolder.open(file.resolve("demo"), 3))
                .withMessageContaining(file.toString());
        Files.writeString(directory.resolve("members"), "garbage\n");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DemoFolder.open(directory, 3))
                .withMessageContaining("'garbage' is not ID=HOST:PORT");
    }

    @Test
    void theWelcomeShowsWhatToTryInTheOrderOfMembers() {
        String text;
        try (DemoFolder folder = DemoFolder.open(directory, 2)) {
            text = DemoCommand.welcome(folder.configs(8001), directory);
        }
        assertThat(text).contains("In a browser, to see the members and the keys:\n  http://127.0.0.1:8001/\n");
        assertThat(text)
                .contains("2 members")
                .contains("n1  http://127.0.0.1:8001\n  n2  http://127.0.0.1:8002")
                .contains("curl -X PUT --data-binary hello http://127.0.0.1:8001/v1/kv/greeting")
                .contains("curl http://127.0.0.1:8002/v1/kv/greeting");
    }
}
