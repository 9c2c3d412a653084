package io.reactorraft.benchmarks.compare;

import io.reactorraft.benchmarks.accounts.BlockDevice;
import io.reactorraft.benchmarks.accounts.LevelMeasurement;
import io.reactorraft.benchmarks.accounts.LinuxAccounts;
import io.reactorraft.benchmarks.load.BenchmarkException;
import io.reactorraft.benchmarks.load.ContenderMain;
import io.reactorraft.benchmarks.load.Pause;
import io.reactorraft.benchmarks.load.Place;
import io.reactorraft.benchmarks.load.ResultLine;
import io.reactorraft.benchmarks.processes.LogTail;
import io.reactorraft.benchmarks.processes.NodeProcess;
import io.reactorraft.benchmarks.processes.RunDirectory;
import io.reactorraft.benchmarks.processes.RunScope;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The processes of one system in a comparison. They are killed when the scope ends. */
final class RunningSystem {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration BETWEEN_QUESTIONS = Duration.ofMillis(100);
    private static final int TAIL_LINES = 100;

    private final Entrant entrant;
    private final Path folder;
    private final List<NodeProcess> processes = new ArrayList<>();
    private final List<String> java;
    private final List<Integer> ports = new ArrayList<>(FreePorts.find(Place.MEMBERS * Place.PORTS_A_MEMBER));
    private final RunScope scope;
    private final long startedAt = System.nanoTime();

    /** @param java the command of a JVM with its class path */
    RunningSystem(Entrant entrant, List<String> java, Path parent, RunScope scope) {
        RunDirectory directory = RunDirectory.create(parent, false);
        scope.atEnd(directory::end);
        this.entrant = entrant;
        this.folder = directory.path();
        this.java = List.copyOf(java);
        this.scope = scope;
        for (int index = 0; index < Place.MEMBERS + entrant.clients(); index++) {
            if (index < entrant.members() || index >= Place.MEMBERS) {
                processes.add(start(index));
            }
        }
    }

    private NodeProcess start(int index) {
        List<String> command = new ArrayList<>(java);
        command.addAll(List.of(
                ContenderMain.class.getName(), entrant.contender(), Integer.toString(index), folder.toString()));
        ports.forEach(port -> command.add(port.toString()));
        String id = Place.id(index);
        NodeProcess process = NodeProcess.start(entrant.name() + " " + id, command, folder.resolve(id + ".log"));
        scope.atEnd(() -> {
            if (process.alive()) { // the id of an ended process may belong to another one by now
                servers(process).forEach(ProcessHandle::destroyForcibly);
            }
            process.kill();
        });
        return process;
    }

    /** Kills a member, and starts it again on its data. */
    void restart(int member) {
        processes.get(member).kill();
        processes.set(member, start(member));
    }

    /** Starts one more member of a system without clients. It has an id and ports that no member had before. */
    NodeProcess addMember() {
        ports.addAll(FreePorts.find(Place.PORTS_A_MEMBER));
        NodeProcess process = start(newestMember());
        processes.add(process);
        return process;
    }

    /** Kills the process of the last {@link #addMember}, and deletes its data. */
    void dropNewMember() {
        processes.remove(processes.size() - 1).kill();
        RunDirectory.remove(data(newestMember()));
    }

    int newestMember() {
        return ports.size() / Place.PORTS_A_MEMBER - 1;
    }

    int port(int member) {
        return new Place(member, ports, folder).port(member, 0);
    }

    Path data(int member) {
        return new Place(member, ports, folder).data();
    }

    String name() {
        return entrant.name();
    }

    boolean isPeer() {
        return entrant.isPeer();
    }

    List<NodeProcess> processes() {
        return List.copyOf(processes);
    }

    /** The beginning of a result of this system. */
    ResultLine heading(String operation) {
        return ResultLine.empty().with("peer", entrant.name()).with("op", operation);
    }

    LevelMeasurement measurement() {
        return new LevelMeasurement(
                new LinuxAccounts(),
                processes.stream().flatMap(RunningSystem::pids).toList(),
                BlockDevice.of(folder));
    }

    /** Seconds from the start of the processes until one of them has a lock. */
    double secondsToFirstLock() throws InterruptedException {
        List<NodeProcess> takers = entrant.clients() > 0 ? clients() : processes;
        takers.forEach(taker -> taker.send("first"));
        long first = Long.MAX_VALUE;
        for (NodeProcess taker : takers) {
            first = Math.min(first, Long.parseLong(await(taker, "locked", Duration.ZERO)) - startedAt);
        }
        return first / 1e9;
    }

    /** One turn; empty if the system lacks this kind of load. */
    Optional<ResultLine> turn(Load load, Duration window) throws InterruptedException {
        if (load.watchers() > 0) {
            return watchedTurn(load, window);
        }
        List<NodeProcess> users = users(load).subList(0, load.processes());
        for (NodeProcess user : users) {
            user.send("role"); // a client answers once its server has started
            await(user, "role", Duration.ZERO);
        }
        LevelMeasurement measurement = measurement();
        List<Long> servers = processes.stream()
                .limit(entrant.members())
                .flatMap(RunningSystem::pids)
                .toList();
        int callers = Math.max(1, load.callers() / users.size());
        NodeProcess writer = load.kind().equals("follow") && !entrant.isPeer() ? leader() : null;
        if (writer != null) {
            writer.send("write " + load.callers() + " " + window.toMillis());
        }
        users.forEach(user -> user.send(load.kind() + " " + callers + " " + window.toMillis()));
        await(users.get(0), "measuring", window);
        LevelMeasurement.Sample before = measurement.sample();
        double serversBefore = cpuSeconds(servers);
        String first = await(users.get(0), "result", window);
        LevelMeasurement.Sample after = measurement.sample();
        double ofServers = cpuSeconds(servers) - serversBefore;
        if (writer != null) {
            await(writer, "result", window);
        }
        if (first.isEmpty()) {
            return Optional.empty();
        }
        ResultLine result = ResultLine.parse(first);
        for (NodeProcess other : users.subList(1, users.size())) {
            result = result.with(
                    "ops",
                    result.number("ops")
                            + ResultLine.parse(await(other, "result", window)).number("ops"));
        }
        if (load.countsEvents()) {
            result = result.with(Report.SERVER_CPU, ofServers * 1e6 / result.number("ops"), 3);
        }
        return Optional.of(
                heading(load.kind()).with("conc", load.callers()).with(measurement.line(result, before, after)));
    }

    private static double cpuSeconds(List<Long> pids) {
        return pids.stream().mapToDouble(new LinuxAccounts()::cpuSeconds).sum();
    }

    private Optional<ResultLine> watchedTurn(Load load, Duration window) throws InterruptedException {
        NodeProcess watching = users(load).get(0);
        watching.send("watch " + load.watchers());
        await(watching, "watching", Duration.ZERO);
        Optional<ResultLine> writes = turn(load.writes(), window);
        watching.send("unwatch");
        double values = Double.parseDouble(await(watching, "watched", Duration.ZERO));
        return writes.map(line ->
                line.with("op", load.kind()).with("conc", load.callers()).with("valuesPerSec", values, 1));
    }

    private List<NodeProcess> users(Load load) throws InterruptedException {
        if (entrant.clients() > 0) {
            return clients();
        }
        NodeProcess leader = leader();
        return load.isOnLeader()
                ? List.of(leader)
                : processes.stream().filter(each -> each != leader).toList();
    }

    private List<NodeProcess> clients() {
        return processes.subList(entrant.members(), processes.size());
    }

    NodeProcess leader() throws InterruptedException {
        long end = System.nanoTime() + PATIENCE.toNanos();
        do {
            for (NodeProcess member : processes) {
                member.send("role");
                if (await(member, "role", Duration.ZERO).equals("leader")) {
                    return member;
                }
            }
            Pause.REAL.pass(BETWEEN_QUESTIONS);
        } while (System.nanoTime() - end < 0);
        throw new BenchmarkException(entrant.name() + " had no leader within " + PATIENCE.toSeconds() + " s");
    }

    static String await(NodeProcess process, String word, Duration expected) throws InterruptedException {
        try {
            return process.await(word, expected.plus(PATIENCE));
        } catch (BenchmarkException failed) {
            throw new BenchmarkException(
                    failed.getMessage() + "\n" + String.join("\n", LogTail.lines(process.log(), TAIL_LINES)));
        }
    }

    /** A process that only starts a server belongs to the benchmark, so the server counts in its place. */
    private static Stream<Long> pids(NodeProcess process) {
        List<Long> servers = servers(process)
                .filter(RunningSystem::lasts)
                .map(ProcessHandle::pid)
                .toList();
        return servers.isEmpty() ? Stream.of(process.pid()) : servers.stream();
    }

    /** PostgreSQL's vacuum workers may end within a turn, so their CPU time counts as foreign. */
    private static boolean lasts(ProcessHandle server) {
        try {
            return !Files.readString(Path.of("/proc/" + server.pid() + "/cmdline"), StandardCharsets.ISO_8859_1)
                    .contains("autovacuum worker");
        } catch (IOException ended) {
            return false;
        }
    }

    private static Stream<ProcessHandle> servers(NodeProcess process) {
        return ProcessHandle.of(process.pid()).stream().flatMap(ProcessHandle::descendants);
    }
}
