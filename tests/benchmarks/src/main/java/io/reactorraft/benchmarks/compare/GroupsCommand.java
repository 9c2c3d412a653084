package io.reactorraft.benchmarks.compare;

import io.reactorraft.benchmarks.load.GroupMember;
import io.reactorraft.benchmarks.load.Pause;
import io.reactorraft.benchmarks.load.Place;
import io.reactorraft.benchmarks.load.ResultLine;
import io.reactorraft.benchmarks.processes.JavaCommand;
import io.reactorraft.benchmarks.processes.NodeProcess;
import io.reactorraft.benchmarks.processes.RunScope;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Takes three hosts of many groups through a start, an idle time and a rolling restart. */
@Command(
        name = "groups",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures what many groups cost in each of three processes.",
            "",
            "The processes start, idle, and restart one after the other. After the start and after the restarts, each group takes a write, "
                    + "and each member reads it. Each process has the higher priority in a third of the groups.",
            "",
            "The options add steps, in this order: the start of another build, our start, writes, the idle time, first writes, faults, restarts.",
            ""
        })
public final class GroupsCommand implements Callable<Integer> {
    static final int MAX_GROUPS = 1024;
    private static final int MIN_HEAP_MIB = 32;
    private static final int MAX_SECONDS = 3600;
    private static final int SHOWN_WARNINGS = 5;
    private static final Load BUSY = new Load("write", 64);

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--groups", paramLabel = "N", description = "The number of groups (default: ${DEFAULT-VALUE}).")
    private int groups = 100;

    @Option(names = "--heap", paramLabel = "MIB", description = "The heap of each process (default: ${DEFAULT-VALUE}).")
    private int heap = 512;

    @Option(
            names = "--warm",
            paramLabel = "SECONDS",
            description = "The idle time before the measurement (default: ${DEFAULT-VALUE}).")
    private int warm = 60;

    @Option(
            names = "--seconds",
            paramLabel = "SECONDS",
            description = "The idle time that is measured (default: ${DEFAULT-VALUE}).")
    private int seconds = 20;

    @Option(
            names = "--against",
            paramLabel = "JAR",
            description =
                    "The benchmarks.jar of another build. Its time to get ready is compared with our time until the leaders are spread.")
    private @Nullable Path against;

    @Option(
            names = "--busy",
            paramLabel = "SECONDS",
            description = "Writes in all groups before the idle time, which warm the JVMs (default: ${DEFAULT-VALUE}).")
    private int busy;

    @Option(
            names = "--wake",
            description = "Times the first write to groups that were idle, and the next write to each.")
    private boolean wakes;

    @Option(
            names = "--faults",
            description =
                    "Freezes one process, and later kills one. Times how soon every group takes a write at the others, and what those then cost.")
    private boolean faults;

    @Option(names = "--no-restart", description = "Leaves the rolling restart out.")
    private boolean skipsRestart;

    @Option(names = "--jvm", paramLabel = "FLAG", description = "One more JVM flag for all processes; may be repeated.")
    private List<String> flags = new ArrayList<>();

    @Option(names = "--dir", paramLabel = "DIR", description = "Holds the data (default: ${DEFAULT-VALUE}).")
    private Path dir = Path.of(System.getProperty("java.io.tmpdir"), "reactor-raft-benchmarks");

    private final PrintStream out;
    private final PrintStream progress;
    private final Map<String, Long> warnings = new HashMap<>();

    public GroupsCommand(PrintStream out, PrintStream progress) {
        this.out = out;
        this.progress = progress;
    }

    @Override
    public Integer call() throws InterruptedException, IOException {
        require(groups >= 1 && groups <= MAX_GROUPS, "--groups must be 1 to " + MAX_GROUPS + ", got " + groups);
        require(heap >= MIN_HEAP_MIB, "--heap must be at least " + MIN_HEAP_MIB + " MiB, got " + heap);
        require(warm >= 0 && warm <= MAX_SECONDS, "--warm must be 0 to " + MAX_SECONDS + " seconds, got " + warm);
        require(seconds >= 1 && seconds <= MAX_SECONDS, "--seconds must be 1 to " + MAX_SECONDS + ", got " + seconds);
        require(busy >= 0 && busy <= MAX_SECONDS, "--busy must be 0 to " + MAX_SECONDS + " seconds, got " + busy);
        require(
                !wakes || groups >= IdleGroups.MIN_GROUPS,
                "--wake needs at least " + IdleGroups.MIN_GROUPS + " groups, got " + groups);
        require(against == null || Files.isRegularFile(against), "--against " + against + " is not there");
        Entrant ours = Subject.GROUPS.entrants().get(0);
        double otherReady = against == null ? Double.NaN : secondsToReady(ours.from(against.toString()));
        try (RunScope scope = new RunScope()) {
            long begin = System.nanoTime();
            RunningSystem system = start(ours, scope);
            RunningGroups running = new RunningGroups(system, groups);
            running.ask("ready");
            ResultLine start = settle("start", begin, system, running);
            out.println(
                    against == null
                            ? start
                            : start.with("ofOtherReady", start.number("spreadSeconds") / otherReady, 2));
            measureIdle(system, running);
            if (!skipsRestart) {
                begin = System.nanoTime();
                for (int member = 0; member < Place.MEMBERS; member++) {
                    running.restart(member);
                }
                out.println(settle("restart", begin, system, running));
            }
            out.println(system.heading("end").with("warnings", countWarnings(system)));
        }
        warnings.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(SHOWN_WARNINGS)
                .forEach(kind -> progress.println(kind.getValue() + " times: " + kind.getKey()));
        return 0;
    }

    private double secondsToReady(Entrant other) throws InterruptedException {
        try (RunScope scope = new RunScope()) {
            long begin = System.nanoTime();
            RunningSystem system = start(other, scope);
            RunningGroups running = new RunningGroups(system, groups);
            running.ask("ready");
            double ready = secondsSince(begin);
            out.println(system.heading("start")
                    .with("groups", groups)
                    .with("readySeconds", ready, 1)
                    .with("led", RunningGroups.led(running.ask("leaders")))
                    .with("rssMb", running.residentMb()));
            return ready;
        }
    }

    private void measureIdle(RunningSystem system, RunningGroups running) throws InterruptedException, IOException {
        if (busy > 0) {
            out.println(running.turn(BUSY, Duration.ofSeconds(busy)));
        }
        Pause.REAL.pass(Duration.ofSeconds(warm));
        running.idle(Duration.ofSeconds(seconds)).forEach(out::println);
        IdleGroups idle = new IdleGroups(system, running, groups);
        if (wakes) {
            out.println(idle.wake(false));
            out.println(idle.wake(true));
        }
        if (faults) {
            out.println(idle.freeze(0).with("warnings", countWarnings(system)));
            out.println(idle.kill(1, Duration.ofSeconds(seconds))
                    .with("warnings", countWarnings(system))); // last, because it leaves a cold JVM
        }
    }

    private RunningSystem start(Entrant entrant, RunScope scope) {
        List<String> java = JavaCommand.withHeap(heap);
        java.add("-D" + GroupMember.COUNT + "=" + groups);
        java.addAll(flags);
        java.addAll(List.of("-cp", entrant.ourClassPath()));
        return new RunningSystem(entrant, java, dir, scope);
    }

    /** Called when all processes are ready. Waits for the leaders to spread, and tries every group. */
    private ResultLine settle(String step, long begin, RunningSystem system, RunningGroups running)
            throws InterruptedException, IOException {
        long ready = System.nanoTime();
        double spread = running.awaitSpread(false) ? secondsSince(ready) : Double.NaN;
        String led = RunningGroups.led(running.ask("leaders"));
        String resident = running.residentMb();
        long tried = System.nanoTime();
        running.ask("write");
        running.verify();
        return system.heading(step)
                .with("groups", groups)
                .with("readySeconds", (ready - begin) / 1e9, 1)
                .with("thenSpreadSeconds", spread, 1)
                .with("spreadSeconds", (ready - begin) / 1e9 + spread, 1)
                .with("led", led)
                .with("rssMb", resident)
                .with("writeAndReadSeconds", secondsSince(tried), 2)
                .with("warnings", countWarnings(system));
    }

    /** Counts the warnings and errors of all processes so far. Lines that differ only in numbers are of one kind. */
    private long countWarnings(RunningSystem system) throws IOException {
        warnings.clear();
        for (NodeProcess process : system.processes()) {
            try (Stream<String> lines = Files.lines(process.log(), StandardCharsets.ISO_8859_1)) {
                lines.filter(line -> line.matches("\\S+ (WARN|ERROR) .*"))
                        .map(line -> line.substring(line.indexOf(' ') + 1).replaceAll("\\d+", "#"))
                        .forEach(kind -> warnings.merge(kind, 1L, Long::sum));
            }
        }
        return warnings.values().stream().mapToLong(Long::longValue).sum();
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
