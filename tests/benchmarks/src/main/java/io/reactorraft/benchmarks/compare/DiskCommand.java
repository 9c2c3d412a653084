package io.reactorraft.benchmarks.compare;

import io.reactorraft.benchmarks.accounts.DiskUse;
import io.reactorraft.benchmarks.load.Pause;
import io.reactorraft.benchmarks.load.Place;
import io.reactorraft.benchmarks.load.ResultLine;
import io.reactorraft.benchmarks.processes.JavaCommand;
import io.reactorraft.benchmarks.processes.NodeProcess;
import io.reactorraft.benchmarks.processes.RunScope;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Takes a group with a large RocksDB through restarts, beside a group with a small one, and then lets a member join. */
@Command(
        name = "disk",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures a state in RocksDB that is larger than the heap.",
            "",
            "Two groups of three processes are filled with random values of 1 KiB, one with a large state and one with a small state. "
                    + "Their followers restart in turn, after SIGKILL and after an orderly stop. A restart lasts from the start of the "
                    + "process until it has answered a linearizable read. Then a fourth member joins the large group under load.",
            "",
            "It needs about six times the large state on disk, GNU du, and 'mvn -Dquick -Ppeers package'.",
            ""
        })
public final class DiskCommand implements Callable<Integer> {
    private static final int COMMAND_BYTES = 1024;
    /** Few, so that the small group keeps a short log. */
    private static final int WRITES_BEFORE_A_RESTART = 1500;

    private static final int JOIN_IN_FLIGHT = 64;
    private static final int MIN_HEAP_MIB = 32;
    private static final int MAX_RESTARTS = 1000;
    /** All thin snapshots of a member take less, and a full snapshot takes more. */
    private static final double THIN_MB = 0.5;

    private static final Duration LONGEST_CLEANUP = Duration.ofMinutes(1);
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(250);

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--large", paramLabel = "MIB", description = "The large state (default: ${DEFAULT-VALUE}).")
    private int large = 2048;

    @Option(names = "--small", paramLabel = "MIB", description = "The small state (default: ${DEFAULT-VALUE}).")
    private int small = 20;

    @Option(names = "--heap", paramLabel = "MIB", description = "The heap of each process (default: ${DEFAULT-VALUE}).")
    private int heap = 256;

    @Option(
            names = "--restarts",
            paramLabel = "N",
            description = "Of each kind in each group. 0 leaves the small group out (default: ${DEFAULT-VALUE}).")
    private int restarts = 5;

    @Option(names = "--jvm", paramLabel = "FLAG", description = "One more JVM flag for all processes; may be repeated.")
    private List<String> flags = new ArrayList<>();

    @Option(names = "--peers", paramLabel = "JAR", description = "Has RocksDB (default: ${DEFAULT-VALUE}).")
    private Path peers = Path.of("tests/benchmarks/peers/target/peers.jar");

    @Option(names = "--dir", paramLabel = "DIR", description = "Holds the data (default: ${DEFAULT-VALUE}).")
    private Path dir = Path.of(System.getProperty("java.io.tmpdir"), "reactor-raft-benchmarks");

    private final PrintStream out;

    public DiskCommand(PrintStream out) {
        this.out = out;
    }

    @Override
    public Integer call() throws InterruptedException {
        int most = RunningStores.MAX_MEBIBYTES;
        require(large >= 1 && large <= most, "--large must be 1 to " + most + " MiB, got " + large);
        require(small >= 1 && small <= most, "--small must be 1 to " + most + " MiB, got " + small);
        require(heap >= MIN_HEAP_MIB, "--heap must be at least " + MIN_HEAP_MIB + " MiB, got " + heap);
        require(
                restarts >= 0 && restarts <= MAX_RESTARTS,
                "--restarts must be 0 to " + MAX_RESTARTS + ", got " + restarts);
        require(
                Files.isRegularFile(peers),
                "--peers " + peers + " is not there: build it with 'mvn -Dquick -Ppeers package'");
        try (RunScope scope = new RunScope()) {
            RunningStores group = fill("large", large, scope);
            if (restarts > 0) {
                restartBesideASmallGroup(group);
            }
            join(group);
            cleanUp(group);
        }
        return 0;
    }

    private RunningStores fill(String name, int mebibytes, RunScope scope) throws InterruptedException {
        Entrant entrant = Subject.DISK.entrants().get(0).named(name);
        List<String> java = JavaCommand.withHeap(heap);
        java.addAll(RunningStores.flags(mebibytes, COMMAND_BYTES));
        java.addAll(flags);
        java.addAll(List.of("-cp", entrant.classPath(peers)));
        RunningSystem system = new RunningSystem(entrant, java, dir, scope);
        RunningStores group = new RunningStores(system);
        system.leader();
        try (DiskWatch disk = new DiskWatch(directories(system, Place.MEMBERS))) {
            long begin = System.nanoTime();
            group.fill();
            out.println(system.heading("fill")
                    .with("seconds", secondsSince(begin), 1)
                    .with("storeMb", DiskUse.mebibytes(system.data(0).resolve(RunningStores.STORES)), 0)
                    .with("peakBesideStoreMb", disk.peakMb(), 0)
                    .with("peakResidentMb", group.peakResidentMb(), 0));
        }
        return group;
    }

    private void restartBesideASmallGroup(RunningStores largeGroup) throws InterruptedException {
        List<ResultLine> times = new ArrayList<>();
        try (RunScope scope = new RunScope()) {
            RunningStores smallGroup = fill("small", small, scope);
            for (int turn = 0; turn < 2 * restarts; turn++) {
                for (RunningStores group : List.of(largeGroup, smallGroup)) {
                    ResultLine time = group.restart(turn % 2 == 1, WRITES_BEFORE_A_RESTART);
                    times.add(time);
                    out.println(time);
                }
            }
            smallGroup.verify();
            largeGroup.verify();
        }
        Report.printTimes(times, Set.of("large"), out);
    }

    private void join(RunningStores group) throws InterruptedException {
        NodeProcess leader = group.system().leader();
        try (DiskWatch disk = new DiskWatch(directories(group.system(), Place.MEMBERS + 1))) {
            RunningStores.ask(leader, "begin " + JOIN_IN_FLIGHT);
            ResultLine joined = group.join();
            ResultLine load = RunningStores.ask(leader, "end");
            ResultLine counts = RunningStores.ask(leader, "counts");
            out.println(joined.with("writesPerSec", load.number("ops") / load.number("secs"), 0)
                    .with("p99Ms", load.number("p99") / 1e3, 1)
                    .with("maxMs", load.number("max") / 1e3, 0)
                    .with("failed", counts.text("failed"))
                    .with("firstError", counts.text("firstError"))
                    .with("peakBesideStoreMb", disk.peakMb(), 0));
        }
    }

    /** Waits without load until no member has a full snapshot. */
    private void cleanUp(RunningStores group) throws InterruptedException {
        List<Path> directories = directories(group.system(), Place.MEMBERS + 1);
        long begin = System.nanoTime();
        while (snapshotsMb(directories) > THIN_MB && secondsSince(begin) < LONGEST_CLEANUP.toSeconds()) {
            Pause.REAL.pass(BETWEEN_LOOKS);
        }
        double seconds = secondsSince(begin);
        group.verify();
        out.println(group.system()
                .heading("end")
                .with("waitedSeconds", seconds, 1)
                .with("snapshotsMb", snapshotsMb(directories), 1)
                .with("besideStoreMb", DiskWatch.besideStoreMb(directories), 0)
                .with("peakResidentMb", group.peakResidentMb(), 0));
    }

    private static double snapshotsMb(List<Path> directories) throws InterruptedException {
        double most = 0;
        for (Path directory : directories) {
            most = Math.max(most, DiskUse.mebibytes(directory.resolve(RunningStores.SNAPSHOTS)));
        }
        return most;
    }

    private static List<Path> directories(RunningSystem system, int members) {
        return IntStream.range(0, members).mapToObj(system::data).toList();
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    private void require(boolean valid, String rule) {
        if (!valid) {
            throw new CommandLine.ParameterException(
                    Objects.requireNonNull(spec).commandLine(), rule);
        }
    }
}
