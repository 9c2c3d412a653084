package io.reactorraft.server.cli.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.reactorraft.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberFileTest {

    @TempDir
    Path directory;

    @Test
    void aDirectoryThatStartedOnceNeedsNoInitialCluster() {
        new MemberFile("n1", "test", "n1=127.0.0.1:7001,n2=127.0.0.1:7002").write(directory);
        assertThat(ServeSettings.check(options("n1", ""), line -> {}).initialCluster())
                .hasSize(2);
        assertThat(ServeSettings.check(options("n1", "n1=127.0.0.1:9,n2=127.0.0.1:8"), line -> {})
                        .initialCluster())
                .as("where the members are now")
                .extracting(Member::address)
                .containsExactly("127.0.0.1:9", "127.0.0.1:8");
        assertThat(ServeSettings.check(options("n1", "n2=127.0.0.1:8"), line -> {})
                        .initialCluster())
                .as("of others, and not of this member")
                .hasSize(2);
    }

    @Test
    void anEmptyDirectoryNeedsAnInitialCluster() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ServeSettings.check(options("n1", ""), line -> {}))
                .withMessageContaining("'--initial-cluster' is missing");
        assertThat(MemberFile.read(directory)).isNull();
    }

    @Test
    void anotherMembersDirectoryIsRefusedByName() {
        new MemberFile("n2", "test", "n2=127.0.0.1:7002").write(directory);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ServeSettings.check(options("n1", ""), line -> {}))
                .withMessageContaining("belongs to n2 of cluster test, not to n1 of test");
    }

    @Test
    void aFileThatSomebodyChangedIsNamed() throws IOException {
        Files.writeString(directory.resolve("member"), "id n1\n");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MemberFile.read(directory))
                .withMessageContaining("has no line 'cluster-id'");
    }

    private ServeOptions options(String id, String initialCluster) {
        ServeOptions options = new ServeOptions();
        options.id = id;
        options.dataDir = directory;
        options.clusterId = "test";
        options.initialCluster = initialCluster;
        options.heartbeat = Duration.ofMillis(100);
        options.electionTimeout = Duration.ofSeconds(1);
        options.requestTimeout = Duration.ofSeconds(10);
        options.snapshotBytes = 64 << 20;
        return options;
    }
}
