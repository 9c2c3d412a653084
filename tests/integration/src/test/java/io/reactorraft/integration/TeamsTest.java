package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.client.RaftClient;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.coordination.SharedMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;

/** Real servers and clients with the lines of tokens that the page on teams shows. */
@Tag("campaign")
class TeamsTest {

    private static final Path PAGE = Path.of("../../server/docs/operating/teams.md");

    @TempDir
    Path directory;

    @Test
    void theClientsWorkWithinTheirPrefixes() throws IOException {
        try (ServersForClients servers = new ServersForClients(directory, 1)) {
            writeTokensOfThePage();
            start(servers, "n1");
            servers.members().awaitReady("n1");
            servers.members().json("n1", "PUT", "/v1/kv/config/orders/rate", "7");
            RaftClient client = servers.client(List.of("n1"))
                    .namespace("shop")
                    .id("i1")
                    .token(() -> "TOKEN-OF-SHOP")
                    .requestTimeout(SOON)
                    .build();
            try {
                useTheCoordination(client.coordination());
                StepVerifier.create(client.keys(Codec.utf8()).get("config/orders/rate"))
                        .expectErrorSatisfies(error -> assertThat(error)
                                .isInstanceOf(RaftException.Rejected.class)
                                .hasMessageContaining("the role read for 'config/orders/rate'"))
                        .verify(SOON);
                assertThat(client.keys(Codec.utf8()).put("shop/a", "1").block(SOON))
                        .isPositive();
            } finally {
                client.close().block(SOON);
            }

            assertThat(asOrders(servers, "get", "config/orders/rate")).contains("7");
            assertThat(asOrders(servers, "register", "services/orders/i1", "here", "--", "echo", "registered"))
                    .contains("registered");
            assertThat(asOrders(servers, "lock", "services/orders/deploy", "--", "echo", "locked"))
                    .contains("locked");
            asOrders(servers, "put", "services/orders/old", "1");
            asOrders(servers, "delete", "--prefix", "services/orders/");

            servers.members()
                    .await(
                            "the line in the log",
                            () -> servers.members()
                                    .process("n1")
                                    .everything()
                                    .contains("Deleting the prefix 'services/orders/' by orders"));
            assertThat(servers.meter("n1", "raft_refused_total"))
                    .as("only the read of another team's key")
                    .isOne();
        }
    }

    private static void useTheCoordination(Coordination shop) {
        SharedMap<String> carts = shop.map("carts", Codec.utf8());
        assertThat(shop.lock("stock")
                        .hold(grant -> carts.transaction()
                                .ifHeld(grant)
                                .put("ann", "tea")
                                .commit())
                        .block(SOON))
                .isNotNull();
        assertThat(carts.watch().blockFirst(SOON)).containsOnlyKeys("ann");
        assertThat(carts.register("bob", "milk").blockFirst(SOON)).isPositive();
        assertThat(shop.leadership("lead")
                        .whileLeader(grant -> shop.instances())
                        .blockFirst(SOON))
                .containsExactly("i1");

        Sinks.Empty<Void> ran = Sinks.empty();
        shop.schedule(
                        Job.of("report", Schedule.fixedRate(Duration.ofHours(1), Duration.ZERO)),
                        firing -> Mono.fromRunnable(ran::tryEmitEmpty))
                .takeUntilOther(ran.asMono())
                .blockLast(SOON);
        assertThat(shop.admin().pause("report").block(SOON)).isTrue();
        assertThat(shop.admin().jobs().map(jobs -> jobs.total()).block(SOON)).isOne();
    }

    private List<String> asOrders(ServersForClients servers, String name, String... arguments) throws IOException {
        Path token = Files.writeString(directory.resolve("orders.token"), "TOKEN-OF-ORDERS");
        List<String> command = new ArrayList<>(QuickStart.jar());
        command.addAll(List.of(
                name,
                "--timeout=1m",
                "--token-file=" + token,
                "--endpoints=" + servers.members().uri("n1", "")));
        command.addAll(List.of(arguments));
        try (ServerProcess process = ServerProcess.run(directory.resolve("logs"), name, command)) {
            assertThat(process.awaitExit(SOON)).as(process::everything).isZero();
            return process.outLines();
        }
    }

    private void start(ServersForClients servers, String id) {
        servers.members().showToken("TOKEN-OF-OPERATORS");
        servers.members()
                .start(
                        id,
                        QuickStart.jar(),
                        List.of("--rsocket-listen", servers.address(id), "--http-tokens", tokens().toString()));
    }

    private void writeTokensOfThePage() throws IOException {
        Files.write(
                tokens(),
                Files.readAllLines(PAGE).stream()
                        .filter(line -> line.startsWith("TOKEN-OF-"))
                        .toList());
    }

    private Path tokens() {
        return directory.resolve("tokens");
    }
}
