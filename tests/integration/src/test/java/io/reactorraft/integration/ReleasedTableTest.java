package io.reactorraft.integration;

import static io.reactorraft.integration.ServerCluster.SOON;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.Discovery;
import io.reactorraft.GroupBegan;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Entry;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.sql.JdbcGroupStore;
import io.reactorraft.sql.SqlGroupStore;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;

/** A group of this build begins from the table that a release has left behind. {@code tests/released/RecordTable.java} filled the table. */
@Tag("campaign")
class ReleasedTableTest {
    @TempDir
    Path directory;

    static Stream<Arguments> groups() {
        return Released.all().stream()
                .filter(Released::hasTable)
                .flatMap(released -> Stream.of(
                        Arguments.of(released, "stopped", GroupBegan.Origin.SAVED),
                        Arguments.of(
                                released,
                                "crashed",
                                released.hasLogInTable() ? GroupBegan.Origin.SAVED : GroupBegan.Origin.SAVED_EARLIER)));
    }

    @ParameterizedTest
    @MethodSource("groups")
    void theMapAndTheJobsOfTheTableGoOn(Released released, String cluster, GroupBegan.Origin origin)
            throws SQLException, IOException {
        JsonNode then = MemberProcesses.read(released.file("table.json")).path(cluster);
        SqlGroupStore store = new JdbcGroupStore(restore(released.file("table.zip")));
        RaftNode<?, ?> node = RaftNode.builder(Discovery.inStore(store))
                .clusterId(cluster)
                .listen("127.0.0.1:" + FreePorts.find(1).get(0))
                .dataDir(directory.resolve("data"))
                .part("coordination", Coordination.state())
                .build();
        Coordination coordination = Coordination.of(node);
        try {
            node.start().block(SOON);
            GroupBegan began = node.selfManaged().orElseThrow().groups().blockFirst(SOON);
            node.ready().block(SOON);

            assertThat(requireNonNull(began).origin()).isEqualTo(origin);
            assertTheNotesAreKept(then.path("notes"), coordination);
            TooSlow.await(
                    "the latest rules",
                    SOON,
                    List.of(),
                    () -> node.status().parts().get(0).version() == LockRules.LATEST);
            assertTheJobsAreKept(then.path("jobs"), coordination);
            assertNoFiringRunsAgain(coordination);
        } finally {
            node.stop().then(store.close()).block(SOON);
        }
    }

    private JdbcDataSource restore(Path copy) throws SQLException {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:" + directory.resolve("database"));
        try (Connection connection = database.getConnection();
                PreparedStatement script = connection.prepareStatement("RUNSCRIPT FROM ? COMPRESSION ZIP")) {
            script.setString(1, copy.toAbsolutePath().toString());
            script.execute();
        }
        return database;
    }

    private static void assertTheNotesAreKept(JsonNode notes, Coordination coordination) {
        assertThat(notes.properties())
                .hasSize(20)
                .allSatisfy(note -> assertThat(coordination
                                .map("notes", Codec.utf8())
                                .get(note.getKey())
                                .map(Entry::value)
                                .block(SOON))
                        .isEqualTo(note.getValue().asString()));
    }

    /** The owners are gone, and a run that was open is broken off. Everything else stays. */
    private static void assertTheJobsAreKept(JsonNode recorded, Coordination coordination) throws IOException {
        Map<String, JobStatus> jobs = jobs(coordination);
        assertThat(jobs).hasSize(recorded.size()).containsKeys("succeeded", "paused", "failed", "retried");
        for (JsonNode then : recorded) {
            JobStatus job = requireNonNull(jobs.get(then.path("id").asString()));
            JsonNode now = RecordedJobs.document(job);
            List<String> kept = List.of("schedule", "nextFiring", "paused", "rememberedSince");
            if (then.hasNonNull("openRun")) {
                assertThat(requireNonNull(job.lastRun()).outcome()).isEqualTo(JobStatus.Outcome.BROKEN_OFF);
                assertThat(now.at("/lastRun/fencingToken")).isEqualTo(then.at("/openRun/fencingToken"));
            } else {
                kept = Stream.concat(kept.stream(), Stream.of("lastRun", "counts"))
                        .toList();
            }
            for (String field : kept) {
                assertThat(now.required(field)).as("%s of %s", field, job.id()).isEqualTo(then.required(field));
            }
        }
    }

    /** A requested run comes after a firing that is due. So once each job has had its requested run, no other run is to come. */
    private static void assertNoFiringRunsAgain(Coordination coordination) {
        List<String> ids = jobs(coordination).keySet().stream()
                .filter(id -> !id.startsWith("many-") || id.endsWith("0"))
                .toList();
        List<Firing> firings = new CopyOnWriteArrayList<>();
        for (String id : ids) {
            coordination.admin().runNow(id).block(SOON);
            coordination
                    .schedule(Job.of(id, RecordedJobs.ONCE), firing -> Mono.fromRunnable(() -> firings.add(firing)))
                    .subscribe(event -> {}, Throwable::printStackTrace);
        }
        TooSlow.await(
                "the requested runs",
                SOON,
                List.of(),
                () -> firings.stream().filter(Firing::manual).count() == ids.size());
        assertThat(firings).hasSameSizeAs(ids);
    }

    private static Map<String, JobStatus> jobs(Coordination coordination) {
        return requireNonNull(coordination.admin().jobs().block(SOON)).items().stream()
                .collect(Collectors.toMap(JobStatus::id, job -> job));
    }
}
