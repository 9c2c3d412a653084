package io.reactorraft.server.member;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Member;
import io.reactorraft.RaftNode;
import io.reactorraft.server.access.SecurityFiles;
import io.reactorraft.spi.StartRefusedException;
import io.reactorraft.spi.internal.HostPort;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.test.StepVerifier;

/** What a member tells others of itself. */
class MemberTagsTest {

    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir
    private Path data;

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1:9001,,, 10.0.0.1:9001",
        "10.0.0.1:9001, outside:19001,, outside:19001",
        "0.0.0.0:9001,, clients:443, clients:9001",
        "0.0.0.0:9001,,, peers:9001"
    })
    void clientsAreToldAnAddressThatTheyCanReach(
            String bound, @Nullable String advertised, @Nullable String http, String told) {
        ServerConfig config = config("peers:7001", parse(http), parse(advertised));
        assertThat(MemberTags.of(config, config.httpListen(), HostPort.parse(bound)))
                .containsEntry("rsocket", told);
        assertThat(MemberTags.of(config, config.httpListen(), null)).doesNotContainKey("rsocket");
    }

    @Test
    @Tag("slow")
    void anApplicationThatAsksToJoinIsRefusedAndToldOfTheClient() {
        List<Integer> ports = FreePorts.find(2);
        String seed = "127.0.0.1:" + ports.get(0);
        Server server = new Server(config(seed, null, null), "1.2.3");
        RaftNode<?, ?> application = RaftNode.builder("orders")
                .dataDir(data.resolve("orders"))
                .clusterId("test")
                .address("127.0.0.1:" + ports.get(1))
                .join(seed)
                .build();
        try {
            requireNonNull(server.start().block(SOON));
            StepVerifier.create(application.start().then(application.closed()))
                    .expectErrorSatisfies(error -> assertThat(error)
                            .isInstanceOf(StartRefusedException.class)
                            .hasMessageContainingAll("raft-server", "reactor-raft-client"))
                    .verify(SOON);
        } finally {
            application.stop().then(server.stop()).block(SOON);
        }
    }

    private static @Nullable HostPort parse(@Nullable String address) {
        return address == null ? null : HostPort.parse(address);
    }

    private ServerConfig config(String peer, @Nullable HostPort httpAdvertise, @Nullable HostPort rsocketAdvertise) {
        return new ServerConfig(
                "n1",
                data.resolve("n1"),
                "test",
                HostPort.parse(peer),
                null,
                HostPort.parse("127.0.0.1:0"),
                httpAdvertise,
                List.of(Member.voter("n1", peer)),
                ServerConfig.Timing.DEFAULTS,
                new ServerConfig.Ports(null, rsocketAdvertise, null, Set.of(), SecurityFiles.NONE),
                ServerConfig.Snapshots.DEFAULTS,
                ServerConfig.Sync.BATCH,
                ServerConfig.Join.NONE,
                null,
                0,
                true);
    }
}
