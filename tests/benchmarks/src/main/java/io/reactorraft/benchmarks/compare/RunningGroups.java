package io.reactorraft.benchmarks.compare;

import io.reactorraft.benchmarks.accounts.LevelMeasurement;
import io.reactorraft.benchmarks.accounts.LinuxAccounts;
import io.reactorraft.benchmarks.load.BenchmarkException;
import io.reactorraft.benchmarks.load.GroupMember;
import io.reactorraft.benchmarks.load.LoadResult;
import io.reactorraft.benchmarks.load.Pause;
import io.reactorraft.benchmarks.load.Place;
import io.reactorraft.benchmarks.load.ResultLine;
import io.reactorraft.benchmarks.processes.NodeProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three processes, each of which is a {@link GroupMember}. */
final class RunningGroups {
    /** How long followers may take to apply the last writes. */
    private static final Duration CATCH_UP = Duration.ofSeconds(20);

    private static final Duration PATIENCE = Duration.ofMinutes(1);

    static final Duration BETWEEN_QUESTIONS = Duration.ofMillis(200);

    private final RunningSystem system;
    private final int groups;
    private final WriteLedger ledger;
    private final LinuxAccounts accounts = new LinuxAccounts();

    RunningGroups(RunningSystem system, int groups) {
        this.system = system;
        this.groups = groups;
        this.ledger = new WriteLedger(groups, system.isPeer());
    }

    /** Gives all processes an order at once, and returns their answers. */
    List<ResultLine> ask(String word) throws InterruptedException {
        return ask(system.processes(), word);
    }

    /**
     * Waits until each group is led by its preferred process. Returns false if that takes too long.
     *
     * @param asksForHandovers false if the system must move its leaders by itself
     */
    boolean awaitSpread(boolean asksForHandovers) throws InterruptedException {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (!isSpread(ask("leaders"))) {
            if (System.nanoTime() - end > 0) {
                return false;
            }
            if (asksForHandovers) {
                ask("spread");
            }
            Pause.REAL.pass(BETWEEN_QUESTIONS);
        }
        return true;
    }

    /** A process that was frozen believes for a moment that it still leads, and then there are more leaders than groups. */
    private boolean isSpread(List<ResultLine> leaders) {
        return sum(leaders, "preferred") == groups && sum(leaders, "led") == groups;
    }

    /** One turn of writes. Each process has the share of the writes in flight that it has of the leaders. */
    ResultLine turn(Load load, Duration window) throws InterruptedException {
        List<ResultLine> leaders = awaitLeaders();
        LevelMeasurement measurement = system.measurement();
        long all = sum(leaders, "led");
        List<NodeProcess> writers = new ArrayList<>();
        long given = 0;
        for (int member = 0; member < Place.MEMBERS; member++) {
            long callers = load.callers() * sum(leaders.subList(0, member + 1), "led") / all - given;
            if (callers > 0) {
                NodeProcess writer = system.processes().get(member);
                writer.send(load.kind() + " " + callers + " " + window.toMillis());
                writers.add(writer);
                given += callers;
            }
        }
        RunningSystem.await(writers.get(0), "measuring", window);
        LevelMeasurement.Sample before = measurement.sample();
        List<LoadResult> results = new ArrayList<>();
        for (NodeProcess writer : writers) {
            results.add(LoadResult.decode(ResultLine.parse(RunningSystem.await(writer, "result", window))));
        }
        ResultLine line = measurement.line(LoadResult.together(results).line(), before, measurement.sample());
        long asleep = sum(ask("sleep"), "asleep");
        verify();
        return system.heading(load.kind())
                .with("conc", load.callers())
                .with("groups", groups)
                .with("led", led(leaders))
                .with("asleep", asleep)
                .with(line);
    }

    /** @throws BenchmarkException unless every group has applied each acknowledged write once */
    void verify() throws InterruptedException {
        long end = System.nanoTime() + CATCH_UP.toNanos();
        for (Optional<String> wrong = ledger.difference(ask("counts"));
                wrong.isPresent();
                wrong = ledger.difference(ask("counts"))) {
            if (System.nanoTime() - end > 0) {
                throw new BenchmarkException(system.name() + ": " + wrong.get());
            }
            Pause.REAL.pass(BETWEEN_QUESTIONS);
        }
    }

    /** Leaves the processes alone for the window, and returns a line for each. The collection for the heap comes last. */
    List<ResultLine> idle(Duration window) throws InterruptedException {
        double[] percents = percentsOfCore(window);
        List<ResultLine> leaders = ask("leaders");
        List<ResultLine> lines = new ArrayList<>();
        for (int member = 0; member < Place.MEMBERS; member++) {
            long pid = system.processes().get(member).pid();
            lines.add(system.heading("idle")
                    .with("groups", groups)
                    .with("process", Place.id(member))
                    .with("led", leaders.get(member).text("led"))
                    .with("percentOfCore", percents[member], 1)
                    .with("threads", accounts.threads(pid), 0)
                    .with("rssMb", accounts.residentBytes(pid) >> 20)
                    .with("heapMb", askOne(member, "heap").text("heapMb")));
        }
        return lines;
    }

    /** The memory that each process has resident, in MiB. */
    String residentMb() {
        return Place.forAll(member -> Long.toString(
                accounts.residentBytes(system.processes().get(member).pid()) >> 20));
    }

    /** The CPU that each process takes during the window. NaN for a process that was killed. */
    double[] percentsOfCore(Duration window) throws InterruptedException {
        long begin = System.nanoTime();
        double[] before = cpuSeconds();
        Pause.REAL.pass(window);
        double[] after = cpuSeconds();
        double seconds = (System.nanoTime() - begin) / 1e9;
        return IntStream.range(0, before.length)
                .mapToDouble(member -> 100 * (after[member] - before[member]) / seconds)
                .toArray();
    }

    private double[] cpuSeconds() {
        return system.processes().stream()
                .mapToDouble(process -> process.alive() ? accounts.cpuSeconds(process.pid()) : Double.NaN)
                .toArray();
    }

    /** Keeps the counts of a process that is about to end. The process must not write afterwards. */
    void keepCounts(int member) throws InterruptedException {
        ledger.keep(askOne(member, "proposed"));
    }

    /** Stops a process in order, starts it again, and returns when it has caught up in every group. */
    void restart(int member) throws InterruptedException {
        keepCounts(member);
        askOne(member, "stop");
        system.restart(member);
        askOne(member, "ready");
    }

    private List<ResultLine> awaitLeaders() throws InterruptedException {
        long end = System.nanoTime() + PATIENCE.toNanos();
        List<ResultLine> leaders = ask("leaders");
        while (sum(leaders, "led") < groups) {
            if (System.nanoTime() - end > 0) {
                throw new BenchmarkException(system.name() + " had leaders in only " + sum(leaders, "led") + " of "
                        + groups + " groups after " + PATIENCE.toSeconds() + " s");
            }
            Pause.REAL.pass(BETWEEN_QUESTIONS);
            leaders = ask("leaders");
        }
        return leaders;
    }

    ResultLine askOne(int member, String word) throws InterruptedException {
        return ask(List.of(system.processes().get(member)), word).get(0);
    }

    private static List<ResultLine> ask(List<NodeProcess> processes, String word) throws InterruptedException {
        processes.forEach(process -> process.send("groups " + word));
        return answers(processes);
    }

    /** The answers to the orders that these processes were sent. */
    static List<ResultLine> answers(List<NodeProcess> processes) throws InterruptedException {
        List<ResultLine> answers = new ArrayList<>();
        for (NodeProcess process : processes) {
            answers.add(ResultLine.parse(RunningSystem.await(process, "groups", PATIENCE)));
        }
        return answers;
    }

    /** How many groups each process leads, from the answers to {@code leaders}. */
    static String led(List<ResultLine> leaders) {
        return leaders.stream().map(each -> each.text("led")).collect(Collectors.joining(","));
    }

    static long sum(List<ResultLine> lines, String key) {
        return lines.stream().mapToLong(line -> (long) line.number(key)).sum();
    }
}
