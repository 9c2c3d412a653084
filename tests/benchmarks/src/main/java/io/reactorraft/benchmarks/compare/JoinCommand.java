package io.reactorraft.benchmarks.compare;

import io.reactorraft.benchmarks.accounts.DiskUse;
import io.reactorraft.benchmarks.accounts.LinuxAccounts;
import io.reactorraft.benchmarks.load.BenchmarkException;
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
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Measures the phases in which a member joins a group with a large RocksDB, at a fixed rate of writes.
 *
 * <p>SOFAJRaft needs more than 256 MiB of heap while the initial state is written. Its leader takes no checkpoint
 * during the join, because with a checkpoint every 64 MiB it keeps sending new snapshots.
 */
@Command(
        name = "join",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures how a member joins a group with a large state in RocksDB, at a fixed rate of writes.",
            "",
            "Three processes import the same random values of 1 KiB, and write until their logs are compacted. Then a fourth "
                    + "process starts. Its phases end when the first MiB of the snapshot is on its disk (start), when its restore "
                    + "begins (transfer) and ends (restore), when it has answered a linearizable read (log), and when it votes (vote).",
            "",
            "It needs about seven times the state on disk, GNU du, and 'mvn -Dquick -Ppeers package'.",
            ""
        })
public final class JoinCommand implements Callable<Integer> {
    private static final int COMMAND_BYTES = 1024;
    private static final int HEAP_MIB = 256;
    private static final int MAX_RATE = 100_000;
    /** Both systems take a snapshot after 64 MiB, and keep the log behind the older of two snapshots. */
    private static final int MIB_THAT_COMPACT_THE_LOG = 200;

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(100);
    /** A sender may write the whole state to a file first, so each MiB adds a second to this. */
    private static final Duration LONGEST_START = Duration.ofMinutes(2);

    @Spec
    private @Nullable CommandSpec spec;

    @Option(
            names = "--systems",
            split = ",",
            paramLabel = "NAME",
            description =
                    "reactor-raft, sofa-jraft, or the raft-server.jar of another build (default: ${DEFAULT-VALUE}).")
    private List<String> systems = List.of("reactor-raft", "sofa-jraft");

    @Option(names = "--state", paramLabel = "MIB", description = "All keys and values (default: ${DEFAULT-VALUE}).")
    private int state = 2048;

    @Option(names = "--rate", paramLabel = "N", description = "Writes a second (default: ${DEFAULT-VALUE}).")
    private int rate = 1000;

    @Option(
            names = "--warm",
            paramLabel = "SECONDS",
            description = "Of writes before the join (default: ${DEFAULT-VALUE}).")
    private int warm = 45;

    @Option(names = "--jvm", paramLabel = "FLAG", description = "One more JVM flag for all processes; may be repeated.")
    private List<String> flags = new ArrayList<>();

    @Option(names = "--peers", paramLabel = "JAR", description = "Has RocksDB (default: ${DEFAULT-VALUE}).")
    private Path peers = Path.of("tests/benchmarks/peers/target/peers.jar");

    @Option(names = "--dir", paramLabel = "DIR", description = "Holds the data (default: ${DEFAULT-VALUE}).")
    private Path dir = Path.of(System.getProperty("java.io.tmpdir"), "reactor-raft-benchmarks");

    private final PrintStream out;

    public JoinCommand(PrintStream out) {
        this.out = out;
    }

    @Override
    public Integer call() throws InterruptedException {
        int most = RunningStores.MAX_MEBIBYTES;
        require(state >= 2 && state <= most, "--state must be 2 to " + most + " MiB, got " + state);
        require(rate >= 1 && rate <= MAX_RATE, "--rate must be 1 to " + MAX_RATE + ", got " + rate);
        require(warm >= 0, "--warm must be at least 0, got " + warm);
        List<Entrant> entrants = systems.stream().map(this::entrant).toList();
        require(
                Files.isRegularFile(peers),
                "--peers " + peers + " is not there: build it with 'mvn -Dquick -Ppeers package'");
        for (Entrant entrant : entrants) {
            try (RunScope scope = new RunScope()) {
                RunningStores group = prepare(entrant, scope);
                ResultLine joined = join(group.system());
                group.verify();
                out.println(joined);
            }
        }
        return 0;
    }

    /** The jar of a server has the library without the benchmarks, so every build gets the same state machine and the same load. */
    private Entrant entrant(String system) {
        List<Entrant> known = Subject.DISK.entrants();
        return known.stream()
                .filter(each -> each.name().equals(system))
                .findFirst()
                .orElseGet(() -> {
                    require(Files.isRegularFile(Path.of(system)), "--systems: " + system + " is no system and no jar");
                    return known.get(0).from(system).named(system);
                });
    }

    private RunningStores prepare(Entrant entrant, RunScope scope) throws InterruptedException {
        List<String> java = JavaCommand.withHeap(HEAP_MIB);
        java.addAll(RunningStores.flags(state, COMMAND_BYTES));
        java.addAll(flags);
        java.addAll(List.of("-cp", entrant.classPath(peers)));
        RunningSystem system = new RunningSystem(entrant, java, dir, scope);
        system.leader();
        RunningStores.askAll(system.processes(), "preload");
        RunningStores.ask(system.leader(), "pad " + MIB_THAT_COMPACT_THE_LOG);
        return new RunningStores(system);
    }

    private ResultLine join(RunningSystem system) throws InterruptedException {
        NodeProcess leader = system.leader();
        RunningStores.ask(leader, "pace " + rate);
        Pause.REAL.pass(Duration.ofSeconds(warm));
        RunningStores.ask(leader, "lap");
        try (DiskWatch ofLeader =
                        new DiskWatch(List.of(system.data(system.processes().indexOf(leader))));
                DiskWatch ofNewcomer = new DiskWatch(List.of(system.data(Place.MEMBERS)))) {
            ResultLine phases = phases(system, leader);
            ResultLine load = RunningStores.ask(leader, "last-lap");
            LinuxAccounts accounts = new LinuxAccounts();
            return phases.with(RunningStores.writes(load))
                    .with("leaderBesideStoreMb", ofLeader.peakMb(), 0)
                    .with("newcomerBesideStoreMb", ofNewcomer.peakMb(), 0)
                    .with("leaderResidentMb", accounts.peakResidentMb(leader.pid()), 0)
                    .with(
                            "newcomerResidentMb",
                            accounts.peakResidentMb(
                                    system.processes().get(Place.MEMBERS).pid()),
                            0);
        }
    }

    private ResultLine phases(RunningSystem system, NodeProcess leader) throws InterruptedException {
        long began = System.nanoTime();
        NodeProcess newcomer = system.addMember();
        newcomer.send("role");
        RunningSystem.await(newcomer, "role", Duration.ZERO);
        leader.send("store admit " + Place.MEMBERS + " " + system.port(Place.MEMBERS));
        newcomer.send("store restored");
        Path snapshots = system.data(Place.MEMBERS).resolve(RunningStores.SNAPSHOTS);
        String restored = null;
        while (restored == null && DiskUse.mebibytes(snapshots) < 1) {
            if (System.nanoTime() - began > LONGEST_START.plusSeconds(state).toNanos()) {
                throw new BenchmarkException(system.name() + ": the new member got no snapshot");
            }
            restored = newcomer.poll("store", BETWEEN_LOOKS);
        }
        long seen = System.nanoTime();
        ResultLine restore = restored == null ? RunningStores.answer(newcomer) : ResultLine.parse(restored);
        ResultLine work = RunningStores.ask(newcomer, "read");
        long read = System.nanoTime();
        RunningStores.answer(leader);
        long voted = System.nanoTime();
        double received = restore.number("beganNanos");
        double firstBytes = Math.min((double) seen, received); // a small snapshot may arrive between two looks
        return system.heading("join")
                .with("seconds", (voted - began) / 1e9, 1)
                .with("start", (firstBytes - began) / 1e9, 1)
                .with("transfer", (received - firstBytes) / 1e9, 1)
                .with("restore", (restore.number("endedNanos") - received) / 1e9, 1)
                .with("log", (read - restore.number("endedNanos")) / 1e9, 1)
                .with("vote", (voted - read) / 1e9, 1)
                .with(work.without("done"));
    }

    private void require(boolean valid, String rule) {
        if (!valid) {
            throw new CommandLine.ParameterException(
                    Objects.requireNonNull(spec).commandLine(), rule);
        }
    }
}
