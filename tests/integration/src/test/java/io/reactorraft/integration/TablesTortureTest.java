package io.reactorraft.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.harness.Campaigns;
import io.reactorraft.harness.Java;
import io.reactorraft.harness.Namespaces;
import io.reactorraft.simulation.tables.Note;
import io.reactorraft.simulation.tables.TableHistory;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three processes with real logs run the workload of the tables' simulation, while they are killed, paused and cut off. The full campaign
 * takes ten minutes, and a sample has each fault once. {@code -Dtables.seed} chooses the faults.
 */
@Tag("campaign")
class TablesTortureTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    /** After so long, callers get errors instead of waiting. */
    private static final int LONG_FAULT_MILLIS = 16_000;

    /** Pauses and cuts come more often, since they need no start of a JVM. */
    private static final List<Fault> ROUND = List.of(
            Fault.PAUSE,
            Fault.CUT,
            Fault.KILL,
            Fault.KILL_ALL,
            Fault.CUT,
            Fault.PAUSE,
            Fault.CUT,
            Fault.KILL,
            Fault.PAUSE,
            Fault.CUT);

    /** So many faults of a round include each kind. */
    private static final int SAMPLE = 4;

    @TempDir
    Path directory;

    private final Random random = new Random(Long.getLong("tables.seed", 1));
    private final Map<String, ServerProcess> processes = new TreeMap<>();
    private final Namespaces network = new Namespaces(Map.of("n1", "10.77.0.1", "n2", "10.77.0.2", "n3", "10.77.0.3"));
    private int starts;

    private enum Fault {
        KILL,
        PAUSE,
        CUT,
        KILL_ALL
    }

    @AfterEach
    void end() {
        processes.values().forEach(ServerProcess::close);
        network.close();
    }

    @Test
    void theHistoryIsStrictlySerializableAndEachTimerAndEventIsDone() throws IOException, InterruptedException {
        IDS.forEach(this::start);
        awaitProgress();
        long end =
                System.nanoTime() + Duration.ofSeconds(Campaigns.share(600, 1)).toNanos();
        int faults = 0;
        for (; faults < SAMPLE || System.nanoTime() - end < 0; faults++) {
            strike(ROUND.get(faults % ROUND.size()));
            awaitProgress();
        }
        tellAll(TablesMember.STOP);
        tellAll(TablesMember.DRAIN);
        processes.values().forEach(ServerProcess::kill);

        Map<String, Long> counts = TableHistory.check(notes());

        System.out.println(faults + " faults, " + counts);
        assertThat(counts)
                .containsKeys(
                        "commit of a later run",
                        "read or exception",
                        "idempotency key that was known",
                        "timer",
                        "state of a resumed stream");
    }

    private void start(String id) {
        String members = IDS.stream()
                .map(each -> each + "=" + network.address(each) + ":7001")
                .collect(Collectors.joining(","));
        List<String> command = Java.quick()
                .openedToLog()
                .with("-Xmx192m")
                .running(TablesMember.class, directory.toString(), id, members, "p" + ++starts);
        processes.put(id, ServerProcess.run(directory.resolve("logs"), id, network.in(id, command)));
    }

    private void strike(Fault fault) throws InterruptedException {
        String id = random.nextInt(3) == 0 ? IDS.get(random.nextInt(IDS.size())) : leaderOrAny();
        int millis = Campaigns.areFull() && random.nextInt(8) == 0 ? LONG_FAULT_MILLIS : random.nextInt(500, 4_000);
        System.out.println(fault + " " + id);
        switch (fault) {
            case KILL -> {
                process(id).kill();
                start(id);
            }
            case PAUSE -> {
                process(id).signal("STOP");
                Thread.sleep(millis);
                process(id).signal("CONT");
            }
            case CUT -> {
                // If only its own messages are lost, a follower still learns of commits. If only the others' are, its
                // writes commit unseen.
                int ways = random.nextInt(3);
                changeLinks(id, ways, network::cut);
                Thread.sleep(millis);
                changeLinks(id, ways, network::mend);
            }
            case KILL_ALL -> {
                processes.values().forEach(process -> process.signal("KILL"));
                processes.values().forEach(ServerProcess::kill);
                IDS.forEach(this::start);
            }
        }
    }

    private static void changeLinks(String id, int ways, BiConsumer<String, String> change) {
        for (String other : IDS) {
            if (!other.equals(id) && ways != 1) {
                change.accept(id, other);
            }
            if (!other.equals(id) && ways != 2) {
                change.accept(other, id);
            }
        }
    }

    private String leaderOrAny() {
        for (String id : IDS) {
            List<String> roles = new ArrayList<>(process(id).outLines());
            roles.removeIf(TablesMember.PROGRESS::equals);
            if (!roles.isEmpty() && roles.getLast().equals("LEADER")) {
                return id;
            }
        }
        return IDS.getFirst();
    }

    /** Each process must serve its callers again after each fault. */
    private void awaitProgress() {
        int more = Campaigns.areFull() ? 4 : 2;
        List<Integer> before = IDS.stream().map(this::progressOf).toList();
        await(
                "answers on all",
                () -> IDS.stream().allMatch(id -> progressOf(id) >= before.get(IDS.indexOf(id)) + more));
    }

    private int progressOf(String id) {
        return Collections.frequency(process(id).outLines(), TablesMember.PROGRESS);
    }

    private void tellAll(String word) throws IOException {
        Files.createFile(directory.resolve(word));
        await(word, () -> IDS.stream().allMatch(id -> process(id).outLines().contains(word)));
    }

    private void await(String what, BooleanSupplier reached) {
        TooSlow.await(what, ServerCluster.SOON, processes.values(), reached);
    }

    private ServerProcess process(String id) {
        return Objects.requireNonNull(processes.get(id));
    }

    /** A kill may tear the last line. Nothing depends on that note, since the process has not continued after it. */
    private List<Note> notes() throws IOException {
        List<Note> notes = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.notes")) {
            for (Path file : files) {
                String text = Files.readString(file);
                text.substring(0, text.lastIndexOf('\n') + 1)
                        .lines()
                        .map(Note::parse)
                        .forEach(notes::add);
            }
        }
        return notes;
    }
}
