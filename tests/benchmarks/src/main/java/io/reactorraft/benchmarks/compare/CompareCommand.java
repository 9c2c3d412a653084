package io.reactorraft.benchmarks.compare;

import io.reactorraft.benchmarks.load.ContenderMain;
import io.reactorraft.benchmarks.load.GroupMember;
import io.reactorraft.benchmarks.load.Pause;
import io.reactorraft.benchmarks.load.ResultLine;
import io.reactorraft.benchmarks.processes.JavaCommand;
import io.reactorraft.benchmarks.processes.RunScope;
import io.reactorraft.benchmarks.results.ResultPicture;
import io.reactorraft.benchmarks.results.ResultTable;
import io.reactorraft.harness.Java;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Starts all contenders once, warms them up, and lets them take many short turns. */
@Command(
        name = "compare",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures Reactor Raft beside other systems, or beside another build.",
            "",
            "All contenders run at once, with three members or one database each. Only one has load at a time. Each ratio is the median of neighbouring "
                    + "turns, with the range of the middle three fifths. Build the other systems with 'mvn -Dquick -Ppeers package'.",
            "",
            "The contenders of the subject disk run one after the other. So do those of groups, unless all are builds of ours.",
            ""
        })
public final class CompareCommand implements Callable<Integer> {
    private static final int MAX_TURNS = 1000;
    private static final int MAX_DELAY_MILLIS = 100;
    private static final int MAX_SECONDS = 3600;
    /** The loads alternate during the warm-up, so that the compiler sees all of them early. */
    private static final int WARM_PASSES = 3;
    /** About a fifth of what lies between two compactions of the log, so that the restarts come at all distances from one. */
    private static final int WRITES_BEFORE_A_RESTART = 50_000;

    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(paramLabel = "SUBJECT", description = "One of: ${COMPLETION-CANDIDATES}.")
    private Subject subject = Subject.WRITES;

    @Option(
            names = "--contenders",
            split = ",",
            paramLabel = "NAME[@JAR]",
            description =
                    "The systems (default: all of the subject). @JAR takes ours from the benchmarks.jar of another build, "
                            + "and its servers from the raft-server.jar in the same folder. If JAR is a raft-server.jar, only the servers differ.")
    private List<String> names = new ArrayList<>();

    @Option(
            names = "--loads",
            split = ",",
            paramLabel = "KIND-N",
            description = "Such as write-64 (default: those of the subject).")
    private List<String> loadNames = new ArrayList<>();

    @Option(
            names = "--warm",
            paramLabel = "SECONDS",
            description = "The warm-up of each contender (default: ${DEFAULT-VALUE}).")
    private double warm = 60;

    @Option(
            names = "--turns",
            paramLabel = "N",
            description = "Turns of each contender under each load (default: ${DEFAULT-VALUE}).")
    private int turns = 9;

    @Option(
            names = "--seconds",
            paramLabel = "SECONDS",
            description = "The length of a turn (default: ${DEFAULT-VALUE}).")
    private double seconds = 1;

    @Option(names = "--groups", paramLabel = "N", description = "For the subject groups (default: ${DEFAULT-VALUE}).")
    private int groups = 100;

    @Option(
            names = "--idle",
            paramLabel = "SECONDS",
            description =
                    "For the subject groups: after the turns, a rest of this length, and an idle time that is measured (default: ${DEFAULT-VALUE}).")
    private double idle = 10;

    @Option(
            names = "--state",
            paramLabel = "MIB",
            description = "For the subject disk: the size of all keys and values (default: ${DEFAULT-VALUE}).")
    private int state = 128;

    @Option(
            names = "--restarts",
            paramLabel = "N",
            description =
                    "For the subject disk: the restarts after SIGKILL, those after a stop, and the joins (default: ${DEFAULT-VALUE} of each).")
    private int restarts = 3;

    @Option(
            names = "--delay",
            split = ",",
            paramLabel = "MS",
            description =
                    "Delays of each packet, one after the other. Needs iproute2, and 'unshare --map-root-user --net' before 'java'.")
    private double[] delays = {0};

    @Option(names = "--jvm", paramLabel = "FLAG", description = "One more JVM flag for all processes; may be repeated.")
    private List<String> flags = new ArrayList<>();

    @Option(names = "--peers", paramLabel = "JAR", description = "The other systems (default: ${DEFAULT-VALUE}).")
    private Path peers = Path.of("tests/benchmarks/peers/target/peers.jar");

    @Option(
            names = "--server-jar",
            paramLabel = "JAR",
            description = "For the subject clients (default: ${DEFAULT-VALUE}).")
    private Path serverJar = Path.of("server/raft-server/target/raft-server.jar");

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Holds the data, and so decides which disk is measured (default: ${DEFAULT-VALUE}).")
    private Path dir = Path.of(System.getProperty("java.io.tmpdir"), "reactor-raft-benchmarks");

    @Option(names = "--svg", paramLabel = "FILE", description = "Draws the first table into this file.")
    private @Nullable Path svg;

    private final PrintStream out;
    private final PrintStream progress;
    private final List<ResultLine> results = new ArrayList<>();
    private final List<ResultLine> times = new ArrayList<>();
    private @Nullable PacketDelay network;

    public CompareCommand(PrintStream out, PrintStream progress) {
        this.out = out;
        this.progress = progress;
    }

    @Override
    public Integer call() throws InterruptedException, IOException {
        require(turns >= 1 && turns <= MAX_TURNS, "--turns must be 1 to " + MAX_TURNS + ", got " + turns);
        require(warm >= 0 && warm <= MAX_SECONDS, "--warm must be 0 to " + MAX_SECONDS + " seconds, got " + warm);
        require(
                seconds >= 0.1 && seconds <= MAX_SECONDS,
                "--seconds must be 0.1 to " + MAX_SECONDS + ", got " + seconds);
        require(
                groups >= 1 && groups <= GroupsCommand.MAX_GROUPS,
                "--groups must be 1 to " + GroupsCommand.MAX_GROUPS + ", got " + groups);
        require(idle >= 0.1 && idle <= MAX_SECONDS, "--idle must be 0.1 to " + MAX_SECONDS + " seconds, got " + idle);
        require(restarts >= 0 && restarts <= MAX_TURNS, "--restarts must be 0 to " + MAX_TURNS + ", got " + restarts);
        require(
                state >= 1 && state <= RunningStores.MAX_MEBIBYTES,
                "--state must be 1 to " + RunningStores.MAX_MEBIBYTES + " MiB, got " + state);
        for (double delay : delays) {
            require(
                    delay >= 0 && delay <= MAX_DELAY_MILLIS,
                    "--delay must be 0 to " + MAX_DELAY_MILLIS + " ms, got " + delay);
        }
        require(
                svg == null || Files.isDirectory(svg.toAbsolutePath().resolveSibling(".")),
                "--svg " + svg + " is in no folder");
        require(
                subject != Subject.CLIENTS || Files.isRegularFile(serverJar),
                "--server-jar " + serverJar + " is not there: build it");
        List<Load> loads = loads();
        List<Entrant> entrants = entrants();
        if (Arrays.stream(delays).anyMatch(delay -> delay > 0)) {
            network = new PacketDelay();
        }
        if (subject == Subject.COLD) {
            measureCold(entrants, loads.get(0));
        } else if (subject == Subject.GROUPS && entrants.stream().noneMatch(Entrant::isPeer)) {
            measureGroups(entrants, loads); // builds of ours slow each other alike, so they can take turns
        } else if (subject == Subject.GROUPS) {
            for (Entrant entrant : entrants) { // the heartbeats of idle groups would take the CPU from another system
                measureGroups(List.of(entrant), loads);
            }
        } else if (subject == Subject.DISK) {
            for (Entrant entrant : entrants) {
                measureDisk(entrant, loads);
            }
        } else {
            measureWarm(entrants, loads);
        }
        report(entrants);
        return 0;
    }

    private List<Load> loads() {
        List<String> kinds = subject.loads().stream().map(Load::kind).distinct().toList();
        for (String name : loadNames) {
            require(
                    kinds.stream().anyMatch(kind -> name.startsWith(kind + "-")),
                    "--loads of " + subject.word() + " are " + String.join("-N, ", kinds) + "-N; got " + name);
        }
        try {
            return loadNames.isEmpty()
                    ? subject.loads()
                    : loadNames.stream().map(Load::parse).toList();
        } catch (IllegalArgumentException wrong) {
            throw wrongUsage("--loads: " + wrong.getMessage());
        }
    }

    private List<Entrant> entrants() {
        List<Entrant> entrants = names.isEmpty()
                ? subject.entrants()
                : names.stream().distinct().map(this::entrant).toList();
        for (Entrant entrant : entrants) {
            require(
                    !entrant.needsPeers() || Files.isRegularFile(peers),
                    entrant.name() + " needs " + peers
                            + ": build it with 'mvn -Dquick -Ppeers package', or name it with --peers");
        }
        return entrants;
    }

    private Entrant entrant(String text) {
        String[] parts = text.split("@", 2);
        Entrant entrant = subject.entrants().stream()
                .filter(each -> each.name().equals(parts[0]))
                .findFirst()
                .orElseThrow(() -> wrongUsage("--contenders of " + subject.word() + " are "
                        + subject.entrants().stream().map(Entrant::name).collect(Collectors.joining(", ")) + "; got "
                        + parts[0]));
        if (parts.length == 1) {
            return entrant;
        }
        require(!entrant.isPeer(), "only Reactor Raft can come from another build; got " + text);
        require(Files.isRegularFile(Path.of(parts[1])), "there is no file " + parts[1]);
        Entrant other = entrant.from(parts[1]);
        require(
                !other.needsServerJar() || Files.isRegularFile(other.serverJar(serverJar)),
                text + " needs that build's server: copy it to " + other.serverJar(serverJar));
        return other;
    }

    private void measureWarm(List<Entrant> entrants, List<Load> loads) throws InterruptedException, IOException {
        try (RunScope scope = new RunScope()) {
            List<RunningSystem> systems = new ArrayList<>();
            for (Entrant entrant : entrants) {
                progress.println(entrant.name() + " starts and warms up");
                RunningSystem system = start(entrant, JavaCommand.withFlags(), scope);
                warmUp(system, loads);
                systems.add(system);
            }
            Random order = new Random(1);
            for (double delay : delays) {
                delay(delay);
                for (int turn = 0; turn < turns; turn++) {
                    takeTurns(systems, loads, delay);
                    Collections.shuffle(systems, order); // a system may leave work behind, such as a snapshot
                }
            }
        }
    }

    /**
     * A system runs alone, because RocksDB compacts long after the writes, and would do so in another system's turns. The restarts come
     * after the writes, because a member that has restarted is cold.
     */
    private void measureDisk(Entrant entrant, List<Load> loads) throws InterruptedException, IOException {
        try (RunScope scope = new RunScope()) {
            progress.println(entrant.name() + " starts and warms up");
            RunningSystem system = start(entrant, JavaCommand.withFlags(), scope);
            RunningStores stores = new RunningStores(system);
            stores.fill();
            warmUp(system, loads);
            for (double delay : delays) {
                delay(delay);
                for (int turn = 0; turn < turns; turn++) {
                    takeTurns(List.of(system), loads, delay);
                }
            }
            delay(0);
            for (int turn = 0; turn < 2 * restarts; turn++) {
                noteTime(stores.restart(turn % 2 == 1, WRITES_BEFORE_A_RESTART));
            }
            for (int turn = 0; turn < restarts; turn++) {
                noteTime(stores.join());
                stores.verify();
                stores.removeNewMember();
            }
        }
    }

    private void warmUp(RunningSystem system, List<Load> loads) throws InterruptedException {
        for (int pass = 0; pass < WARM_PASSES; pass++) {
            for (Load load : loads) {
                system.turn(load, duration(warm / WARM_PASSES / loads.size()));
            }
        }
    }

    private void noteTime(ResultLine line) {
        times.add(line);
        out.println(line);
    }

    private void takeTurns(List<RunningSystem> systems, List<Load> loads, double delay) throws InterruptedException {
        for (Load load : loads) {
            for (RunningSystem system : systems) {
                system.turn(load, duration(seconds)).ifPresent(line -> note(line, delay));
            }
        }
    }

    private void measureGroups(List<Entrant> entrants, List<Load> loads) throws InterruptedException, IOException {
        try (RunScope scope = new RunScope()) {
            delay(0);
            List<RunningGroups> systems = new ArrayList<>();
            for (Entrant entrant : entrants) {
                systems.add(startGroups(entrant, loads, scope));
            }
            for (double delay : delays) {
                delay(delay);
                for (int turn = 0; turn < turns; turn++) {
                    for (Load load : loads) {
                        for (RunningGroups system : systems) {
                            note(system.turn(load, duration(seconds)), delay);
                        }
                    }
                    Collections.reverse(systems); // so that a drift of the machine's speed favours nobody
                }
            }
            delay(0);
            Pause.REAL.pass(duration(idle));
            for (RunningGroups system : systems) {
                system.idle(duration(idle)).forEach(out::println);
            }
        }
    }

    private RunningGroups startGroups(Entrant entrant, List<Load> loads, RunScope scope)
            throws InterruptedException, IOException {
        progress.println(entrant.name() + " starts and warms up");
        RunningGroups system = new RunningGroups(start(entrant, JavaCommand.withFlags(), scope), groups);
        if (!system.awaitSpread(true)) {
            progress.println(entrant.name() + " has not spread its leaders: see 'led'");
        }
        for (int pass = 0; pass < WARM_PASSES; pass++) {
            for (Load load : loads) {
                system.turn(load, duration(warm / WARM_PASSES / loads.size()));
            }
        }
        return system;
    }

    private void measureCold(List<Entrant> entrants, Load load) throws InterruptedException, IOException {
        for (double delay : delays) {
            delay(delay);
            for (int turn = 0; turn < turns; turn++) {
                for (Entrant entrant : entrants) {
                    try (RunScope scope = new RunScope()) {
                        RunningSystem system = start(entrant, Java.plain().command(), scope);
                        double first = system.secondsToFirstLock();
                        system.turn(load, duration(seconds))
                                .ifPresent(line -> note(line.with("firstLockSeconds", first, 2), delay));
                    }
                }
            }
        }
    }

    private RunningSystem start(Entrant entrant, List<String> java, RunScope scope) {
        java.addAll(flags);
        java.add("-D" + RaftClientKeys.SERVER_JAR + "=" + entrant.serverJar(serverJar));
        java.add("-D" + GroupMember.COUNT + "=" + (subject == Subject.GROUPS ? groups : 1));
        if (subject == Subject.DISK) {
            java.addAll(RunningStores.flags(state, ContenderMain.COMMAND_BYTES));
        }
        java.addAll(List.of("-cp", entrant.classPath(peers)));
        return new RunningSystem(entrant, java, dir, scope);
    }

    private void delay(double millis) throws IOException, InterruptedException {
        if (network != null) {
            network.set(duration(millis / 1000));
        }
    }

    private void note(ResultLine line, double delay) {
        ResultLine whole = line.with("delayMs", delay);
        results.add(whole);
        out.println(whole);
    }

    private void report(List<Entrant> entrants) throws IOException {
        Set<String> judged = entrants.stream()
                .filter(entrant -> !entrant.isPeer() && entrant.build() == null)
                .map(Entrant::name)
                .collect(Collectors.toSet());
        List<String> order = entrants.stream().map(Entrant::name).toList();
        results.sort(Comparator.comparingInt(line -> order.indexOf(line.text("peer"))));
        Report.print(results, judged, out);
        Report.printTimes(times, judged, out);
        if (svg != null && !results.isEmpty()) {
            ResultLine first = results.get(0);
            Files.writeString(
                    svg,
                    ResultPicture.of(ResultTable.medians(results.stream()
                            .filter(line -> line.text("op").equals(first.text("op"))
                                    && line.text("delayMs").equals(first.text("delayMs")))
                            .toList())));
        }
    }

    private static Duration duration(double seconds) {
        return Duration.ofNanos(Math.round(seconds * 1e9));
    }

    private void require(boolean valid, String rule) {
        if (!valid) {
            throw wrongUsage(rule);
        }
    }

    private CommandLine.ParameterException wrongUsage(String rule) {
        return new CommandLine.ParameterException(Objects.requireNonNull(spec).commandLine(), rule);
    }
}
