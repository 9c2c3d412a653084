import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.reactorraft.Codec;
import io.reactorraft.Discovery;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.CoordinationAdmin;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.coordination.Schedule;
import io.reactorraft.sql.JdbcGroupStore;
import io.reactorraft.sql.SqlGroupStore;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Function;
import java.util.function.Predicate;
import org.h2.jdbcx.JdbcDataSource;
import reactor.core.publisher.Mono;

/**
 * The part of {@code record} that fills a table in H2. It runs on the classes of the release. One group stops in order, and the other group
 * still runs when the table is copied, as if it had crashed.
 *
 * <p>The arguments are a folder for the logs, and the file for the copy of the table. The program prints what each group held.
 */
final class RecordTable {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(50);

    /** The second firing is never due in a test. */
    private static final Schedule ONCE = Schedule.fixedRate(Duration.ofDays(36_500), Duration.ZERO);

    /** So many jobs do not fit into the group's record, and move to a blob. */
    private static final int MANY_JOBS = 100;

    private static final ObjectMapper JSON = new ObjectMapper()
            .registerModule(new SimpleModule().addSerializer(Instant.class, ToStringSerializer.instance));

    private final RaftNode<?, ?> node;
    private final Coordination coordination;
    private final ObjectNode held = JSON.createObjectNode();

    private RecordTable(SqlGroupStore store, String cluster, int port, Path folder) {
        node = RaftNode.builder(Discovery.inStore(store))
                .clusterId(cluster)
                .listen("127.0.0.1:" + port)
                .dataDir(folder.resolve(cluster))
                .part("coordination", Coordination.state())
                .build();
        coordination = Coordination.of(node);
        node.start().then(node.ready()).block(PATIENCE);
    }

    public static void main(String[] args) throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:released;DB_CLOSE_DELAY=-1");
        SqlGroupStore store = new JdbcGroupStore(database);
        store.createTable().block(PATIENCE);

        RecordTable stopped = new RecordTable(store, "stopped", 19_704, Path.of(args[0]));
        stopped.runJobs();
        stopped.writeNotes();
        stopped.noteJobs();
        stopped.node.prepareToStop().then(stopped.node.stop()).block(PATIENCE);

        RecordTable crashed = new RecordTable(store, "crashed", 19_705, Path.of(args[0]));
        crashed.runJobs();
        for (int i = 0; i < MANY_JOBS; i++) {
            crashed.succeed("many-" + i);
        }
        crashed.writeNotes();
        crashed.succeed("late");
        crashed.run(Job.of("open", ONCE), firing -> Mono.never(), job -> job.openRun() != null);
        crashed.noteJobs();
        Thread.sleep(2_000); // a renewal of the lease stores the last outcome

        try (Connection connection = database.getConnection();
                PreparedStatement copy = connection.prepareStatement("SCRIPT TO ? COMPRESSION ZIP")) {
            copy.setString(1, args[1]);
            copy.execute();
        }
        ObjectNode groups = JSON.createObjectNode();
        groups.set("stopped", stopped.held);
        groups.set("crashed", crashed.held);
        System.out.println(groups);
        Runtime.getRuntime().halt(0);
    }

    private void writeNotes() {
        ObjectNode notes = held.putObject("notes");
        for (int i = 0; i < 20; i++) {
            notes.put("note/" + i, "é " + i);
            coordination.map("notes", Codec.utf8()).put("note/" + i, "é " + i).block(PATIENCE);
        }
    }

    private void runJobs() {
        succeed("succeeded");
        succeed("paused");
        coordination.admin().pause("paused").block(PATIENCE);
        Mono<?> failure = Mono.error(new IllegalStateException("out of stock"));
        run(Job.of("failed", ONCE), firing -> failure, job -> job.lastRun() != null);
        run(
                Job.of("retried", ONCE).retries(1, Duration.ZERO),
                firing -> firing.attempt() == 1 ? failure : Mono.empty(),
                job -> job.counts().succeeded() == 1);
    }

    private void succeed(String id) {
        run(Job.of(id, ONCE), firing -> Mono.empty(), job -> job.lastRun() != null);
    }

    private void run(Job job, Function<Firing, Mono<?>> work, Predicate<JobStatus> reached) {
        coordination.schedule(job, work).subscribe(null, Throwable::printStackTrace);
        coordination
                .admin()
                .jobs()
                .delaySubscription(POLL)
                .repeat()
                .flatMapIterable(CoordinationAdmin.Listing::items)
                .filter(status -> status.id().equals(job.id()) && reached.test(status))
                .blockFirst(PATIENCE);
    }

    private void noteJobs() {
        held.put("version", node.status().parts().get(0).version());
        held.set(
                "jobs",
                JSON.valueToTree(coordination.admin().jobs().block(PATIENCE).items()));
    }
}
