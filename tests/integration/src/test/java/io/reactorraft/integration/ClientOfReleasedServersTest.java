package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.client.Change;
import io.reactorraft.client.KeyValue;
import io.reactorraft.client.Keys;
import io.reactorraft.client.RaftClient;
import io.reactorraft.client.Written;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.Java;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/**
 * The Java clients of the latest release and of this build work with the servers of both builds. They write, watch and hold a lock while
 * the servers are upgraded and one server is rolled back.
 */
@Tag("campaign")
class ClientOfReleasedServersTest {
    private static final int SOME = 20;
    private static final Job JOB = Job.of("poll", Schedule.fixedRate(Duration.ofMillis(500), Duration.ZERO));

    private final Released released = Released.latest();

    @TempDir
    Path directory;

    private final List<Firing> firings = new CopyOnWriteArrayList<>();

    @Test
    void clientsOfBothBuildsLoseNothingInAnUpgradeWithARollback() throws IOException {
        try (ServersForClients servers = new ServersForClients(directory, Campaigns.areFull() ? 3 : 2)) {
            MemberProcesses members = servers.members();
            servers.startAll(released.server());
            RaftClient client = client(servers);
            try {
                useKeys(client);
                client.coordination()
                        .schedule(JOB, firing -> Mono.fromRunnable(() -> firings.add(firing)))
                        .subscribe();
                try (ClientLoad old = ClientLoad.start("released", released.clientClassPath(), servers, directory);
                        ClientLoad present = ClientLoad.start("present", Java.classPath(), servers, directory)) {
                    List<ClientLoad> loads = List.of(old, present);
                    assertAllWork(members, client, loads);

                    for (String id : members.ids()) {
                        exchange(servers, id, QuickStart.jar());
                        assertAllWork(members, client, loads);
                    }
                    exchange(servers, "n1", released.server());
                    assertAllWork(members, client, loads);

                    assertThat(old.version()).isNotEqualTo(present.version());
                    old.stopAndAssertNothingIsLost();
                    present.stopAndAssertNothingIsLost();
                    members.assertNoStateHasDiffered();
                }
            } finally {
                client.close().block(SOON);
            }
        }
    }

    /** Two members have no leader while one restarts. The session outlasts that on a busy machine, too. */
    private static RaftClient client(ServersForClients servers) {
        return servers.client(servers.members().ids())
                .requestTimeout(SOON)
                .sessionTime(SOON)
                .build();
    }

    private static void useKeys(RaftClient client) {
        Keys<String> keys = client.keys(Codec.utf8());
        long revision = requireNonNull(keys.put("a", "1").block(SOON));
        assertThat(keys.get("a").block(SOON)).isEqualTo(new KeyValue<>("a", "1", revision));
        assertThat(keys.putIf("a", "2", Keys.ABSENT).block(SOON)).isEqualTo(new Written(false, revision));
        assertThat(keys.deleteIf("a", revision).block(SOON)).isEqualTo(new Written(true, revision + 1));
        assertThat(keys.watch("a", revision).take(2).collectList().block(SOON))
                .containsExactly(new Change<>("a", "1", revision), new Change<>("a", null, revision + 1));
        assertThat(client.leadership().filter(now -> now.leaderId() != null).blockFirst(SOON))
                .isNotNull();
    }

    private void assertAllWork(MemberProcesses members, RaftClient client, List<ClientLoad> loads) {
        int before = firings.size();
        loads.forEach(load -> load.awaitMore(SOME));
        Keys<String> keys = client.keys(Codec.utf8());
        keys.transaction()
                .put("b/1", "run " + before)
                .put("b/2", "run " + before)
                .commit()
                .block(SOON);
        assertThat(keys.range("b/").map(KeyValue::value).collectList().block(SOON))
                .containsExactly("run " + before, "run " + before);
        members.await("a run of the job", () -> firings.size() > before);
        assertThat(firings.stream().map(Firing::scheduledTime)).isSorted().doesNotHaveDuplicates();
    }

    /** Restarts the member with this server, and lets it lead. */
    private static void exchange(ServersForClients servers, String id, List<String> server) {
        servers.members().stop(id);
        servers.start(id, server);
        servers.members().awaitReady(id);
        servers.members().awaitLeading(id);
    }
}
