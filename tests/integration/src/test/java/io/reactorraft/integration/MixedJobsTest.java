package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.client.RaftClient;
import io.reactorraft.coordination.CoordinationAdmin;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.harness.FullCampaign;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/**
 * A client has a job while a cluster of the first release with locks is upgraded. Nothing of the job reaches the log before the last member
 * knows jobs, so a member can go back. Then the job begins by itself. In a sample, {@link ClientOfReleasedServersTest} has such a job.
 */
@FullCampaign
class MixedJobsTest {
    private static final Job JOB = Job.of("poll", Schedule.fixedRate(Duration.ofMillis(500), Duration.ZERO));

    @TempDir
    Path directory;

    private final List<Firing> firings = new CopyOnWriteArrayList<>();
    private ServersForClients servers;
    private MemberProcesses members;

    @BeforeEach
    void prepare() {
        servers = new ServersForClients(directory, 3);
        members = servers.members();
    }

    @AfterEach
    void end() {
        servers.close();
    }

    @Test
    void aJobBeginsWithTheLastMemberAndLeavesTheWayBackOpenUntilThen() {
        List<String> released = Released.named("0.3").server();
        servers.startAll(released);
        LockClient holder = LockClient.open(members, "n3");
        holder.take("stock", 1);
        exchange("n1", QuickStart.jar());
        exchange("n2", QuickStart.jar());

        RaftClient client = servers.client(List.of("n2")).requestTimeout(SOON).build();
        try {
            CoordinationAdmin admin = client.coordination().admin();
            client.coordination()
                    .schedule(JOB, firing -> Mono.fromRunnable(() -> firings.add(firing)))
                    .subscribe();
            assertNoMemory(admin);
            exchange("n1", released);
            assertNoMemory(admin);
            assertThat(LockClient.open(members, "n1").take("orders", 1)).isPositive(); // the old member has not halted
            exchange("n1", QuickStart.jar());
            assertThat(firings).isEmpty();

            exchange("n3", QuickStart.jar());
            members.await("runs of the job", () -> firings.size() >= 3);
            assertThat(admin.remembersJobs().block(SOON)).isTrue();
            assertThat(jobsIn("n1")).isEqualTo(1);
            exchange("n1", QuickStart.jar()); // from the snapshot with the job
            int before = firings.size();
            members.await("more runs of the job", () -> firings.size() >= before + 3);
            assertThat(firings.stream().map(Firing::scheduledTime)).isSorted().doesNotHaveDuplicates();
        } finally {
            client.close().block(SOON);
        }
    }

    private void assertNoMemory(CoordinationAdmin admin) {
        members.await(
                "a refusal that names the old member",
                () -> admin.runNow(JOB.id())
                        .thenReturn(false)
                        .onErrorResume(error ->
                                Mono.just(String.valueOf(error.getMessage()).matches("(?s).*earlier release.*n3.*")))
                        .blockOptional(SOON)
                        .orElseThrow());
        members.ids().forEach(id -> assertThat(jobsIn(id)).as("jobs on %s", id).isZero());
    }

    private int jobsIn(String id) {
        return MemberState.caughtUp(members, id).jobs().size();
    }

    private void exchange(String id, List<String> server) {
        members.stop(id);
        servers.start(id, server);
        members.awaitReady(id);
        members.awaitLeading(id);
    }
}
