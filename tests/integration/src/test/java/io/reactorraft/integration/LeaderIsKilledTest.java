package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The quick tests' real cluster: three servers, their disks and SIGKILL. The campaigns do the same under load, and many times. */
class LeaderIsKilledTest {
    @Test
    void theOthersContinueAndTheKilledLeaderCatchesUp(@TempDir Path directory) throws IOException {
        try (ServerCluster cluster = ServerCluster.start(directory)) {
            String leader = cluster.awaitLeader(SOON);
            List<String> others =
                    cluster.ids().stream().filter(id -> !id.equals(leader)).toList();
            assertThat(cluster.putSoon(leader, "before", "1").status()).isEqualTo(200);

            cluster.node(leader).kill();

            assertThat(cluster.readSoon(others.get(0), "before").body()).isEqualTo("1");
            assertThat(cluster.putSoon(others.get(1), "after", "2").status()).isEqualTo(200);

            cluster.restart(leader);
            cluster.awaitServing(leader);

            assertThat(cluster.readSoon(leader, "before").body()).isEqualTo("1");
            assertThat(cluster.readSoon(leader, "after").body()).isEqualTo("2");
        }
    }
}
