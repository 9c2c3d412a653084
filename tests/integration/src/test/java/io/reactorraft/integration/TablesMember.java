package io.reactorraft.integration;

import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.simulation.tables.Note;
import io.reactorraft.simulation.tables.Workload;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import reactor.core.scheduler.Schedulers;

/** A member in a process of its own, which runs the {@link Workload} of the tables. It talks to its test through files and its output. */
final class TablesMember implements Workload.Surroundings {
    /** The test creates this file to end the calls. The member prints the same word once its calls have ended. */
    static final String STOP = "stop";

    /** The same for waiting until no timer or event is left. */
    static final String DRAIN = "drain";

    /** It is printed after each 20 answered calls. */
    static final String PROGRESS = "progress";

    private static final Duration BEAT = Duration.ofMillis(100);

    /** It is short, so that pauses and partitions move the timers and the outbox to another instance. */
    private static final Duration SESSION = Duration.ofSeconds(3);

    private final Path directory;
    private final String name;
    private final OutputStream notes;
    private final AtomicLong answers = new AtomicLong();

    private TablesMember(Path directory, String name) throws IOException {
        this.directory = directory;
        this.name = name;
        this.notes = new FileOutputStream(directory.resolve(name + ".notes").toFile());
    }

    /** The arguments are the test's directory, the node's id, the members, and a name for this start. */
    public static void main(String[] args) throws IOException {
        Path directory = Path.of(args[0]);
        RaftNode<Void, Void> node = RaftNode.builder(args[1])
                .part("coordination", Coordination.state())
                .dataDir(directory.resolve(args[1]))
                .members(args[2].split(",", -1))
                .insecure()
                .config(RaftConfig.defaults().withSnapshotEntries(500).withKeepEntries(50))
                .build();
        Tables tables = Coordination.of(node, SESSION).tables(TableSettings.DEFAULTS);
        TablesMember member = new TablesMember(directory, args[3]);
        Workload workload = new Workload(args[3], tables, member, Schedulers.parallel(), args[3].hashCode(), BEAT);
        node.leadership().subscribe(shown -> System.out.println(shown.role()));
        node.start().block();
        workload.run().doOnSuccess(_ -> System.out.println(STOP)).subscribe();
        member.await(STOP);
        workload.stop();
        member.await(DRAIN);
        workload.drain().block();
        System.out.println(DRAIN);
        node.closed().block();
    }

    private void await(String file) {
        while (!Files.exists(directory.resolve(file))) {
            ServerProcess.pause();
        }
    }

    /** All processes of a machine share the monotonic clock. */
    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public void note(Note note) {
        try {
            notes.write((note + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        if (note.kind() == Note.Kind.ANSWERED && answers.incrementAndGet() % 20 == 0) {
            System.out.println(PROGRESS);
        }
    }

    @Override
    public String swap(String bookmark) {
        Path shared = directory.resolve("bookmark");
        try {
            String earlier = Files.exists(shared) ? Files.readString(shared) : "";
            Path own = Files.writeString(directory.resolve(name + ".bookmark"), bookmark);
            Files.move(own, shared, StandardCopyOption.ATOMIC_MOVE);
            return earlier;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
