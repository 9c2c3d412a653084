package io.reactorraft.benchmarks.compare;

import io.reactorraft.benchmarks.load.BenchmarkException;
import io.reactorraft.benchmarks.load.Place;
import io.reactorraft.benchmarks.load.ShardMember;
import io.reactorraft.benchmarks.processes.JavaCommand;
import io.reactorraft.benchmarks.processes.RunDirectory;
import io.reactorraft.benchmarks.processes.RunScope;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Takes three hosts with RocksDB shards through the repairs of {@link RunningShards}.
 *
 * <p>The command fails if a write fails outside an election, a disk fills up, a node terminates, or the replicas
 * differ. It also fails if a shard with few writes needs a snapshot to catch up after a restart.
 */
@Command(
        name = "shards",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Replaces and restarts a host of eight RocksDB shards, on disks that are nearly full.",
            "",
            "Three hosts with 256 MiB of heap take a steady load of 4 KiB a write, and new keys until a disk is full enough. "
                    + "Then n3 is killed, loses its data, and is replaced under that load. Afterwards n3 is stopped, and later killed, "
                    + "while one shard is busy and the others are quiet.",
            "",
            "The exit code is 1 if a write fails outside the elections after the kill, a disk is full, a node ends, the replicas "
                    + "differ, or a quiet shard is copied. It needs 'mvn -Dquick -Ppeers package'.",
            ""
        })
public final class ShardsCommand implements Callable<Integer> {
    private static final int HEAP_MIB = 256;
    private static final int MAX_RATE = 100_000;

    @Spec
    private @Nullable CommandSpec spec;

    @Option(
            names = "--disks",
            required = true,
            split = ",",
            paramLabel = "DIR",
            description = "A folder for each of the three hosts, each on a small file system of its own.")
    private List<Path> disks = List.of();

    @Option(
            names = "--peak",
            paramLabel = "PERCENT",
            description =
                    "The use of a disk that ends the filling. The peak is some points higher (default: ${DEFAULT-VALUE}).")
    private int peak = 65;

    @Option(names = "--state", paramLabel = "MIB", description = "Also ends the filling (default: ${DEFAULT-VALUE}).")
    private int state = 8192;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Writes a second of the steady load (default: ${DEFAULT-VALUE}).")
    private int rate = 1000;

    @Option(
            names = "--steady",
            paramLabel = "SECONDS",
            description = "From the filling to the kill (default: ${DEFAULT-VALUE}).")
    private int steady = 20;

    @Option(
            names = "--busy",
            paramLabel = "MIB",
            description = "What the busy shard writes while n3 is down (default: ${DEFAULT-VALUE}).")
    private int busy = 600;

    @Option(
            names = "--allow-failed-writes",
            description = "Only reports failed writes. Use it on an overloaded machine, whose pauses cause elections.")
    private boolean allowsFailedWrites;

    @Option(names = "--jvm", paramLabel = "FLAG", description = "One more JVM flag for all processes; may be repeated.")
    private List<String> flags = new ArrayList<>();

    @Option(names = "--peers", paramLabel = "JAR", description = "Has RocksDB (default: ${DEFAULT-VALUE}).")
    private Path peers = Path.of("tests/benchmarks/peers/target/peers.jar");

    @Option(names = "--dir", paramLabel = "DIR", description = "Holds the hosts' output (default: ${DEFAULT-VALUE}).")
    private Path dir = Path.of(System.getProperty("java.io.tmpdir"), "reactor-raft-benchmarks");

    private final PrintStream out;
    private final PrintStream progress;

    public ShardsCommand(PrintStream out, PrintStream progress) {
        this.out = out;
        this.progress = progress;
    }

    @Override
    public Integer call() throws InterruptedException {
        int least = RunningShards.HOT_MIB;
        require(disks.size() == Place.MEMBERS, "--disks must name " + Place.MEMBERS + " folders, got " + disks.size());
        require(peak >= 1 && peak <= 100, "--peak must be 1 to 100, got " + peak);
        require(state >= least, "--state must be at least " + least + " MiB, got " + state);
        require(rate >= 1 && rate <= MAX_RATE, "--rate must be 1 to " + MAX_RATE + ", got " + rate);
        require(steady >= 0, "--steady must be at least 0, got " + steady);
        require(busy >= 1, "--busy must be at least 1 MiB, got " + busy);
        require(
                Files.isRegularFile(peers),
                "--peers " + peers + " is not there: build it with 'mvn -Dquick -Ppeers package'");
        try (RunScope scope = new RunScope()) {
            List<Path> directories = new ArrayList<>();
            for (Path disk : disks) {
                RunDirectory directory = RunDirectory.create(disk, false);
                scope.atEnd(directory::end);
                directories.add(directory.path());
            }
            RunningShards shards = new RunningShards(start(directories, scope), allowsFailedWrites, out, progress);
            shards.fill(rate, peak, state, Duration.ofSeconds(steady));
            shards.replace(directories.get(RunningShards.VICTIM));
            shards.restart(true, busy);
            shards.restart(false, busy);
            List<String> faults = shards.verify();
            if (!faults.isEmpty()) {
                throw new BenchmarkException(String.join("; ", faults));
            }
        }
        return 0;
    }

    private RunningSystem start(List<Path> directories, RunScope scope) {
        Entrant entrant = Entrant.shardsOnRocksDb("reactor-raft");
        List<String> java = JavaCommand.withHeap(HEAP_MIB);
        java.addAll(RunningStores.flags(RunningShards.HOT_MIB, RunningShards.COMMAND_BYTES));
        java.add("-D" + ShardMember.DIRECTORIES + "="
                + directories.stream().map(Path::toString).collect(Collectors.joining(",")));
        java.addAll(flags);
        java.addAll(List.of("-cp", entrant.classPath(peers)));
        return new RunningSystem(entrant, java, dir, scope);
    }

    private void require(boolean valid, String rule) {
        if (!valid) {
            throw new CommandLine.ParameterException(
                    Objects.requireNonNull(spec).commandLine(), rule);
        }
    }
}
