package io.reactorraft.benchmarks.compare;

import io.reactorraft.benchmarks.accounts.DiskUse;
import io.reactorraft.benchmarks.accounts.LinuxAccounts;
import io.reactorraft.benchmarks.load.BenchmarkException;
import io.reactorraft.benchmarks.load.Place;
import io.reactorraft.benchmarks.load.ResultLine;
import io.reactorraft.benchmarks.load.StoreMember;
import io.reactorraft.benchmarks.processes.NodeProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A system of {@link StoreMember}s, whose members restart and join. */
final class RunningStores {
    static final int MAX_MEBIBYTES = 65_536;
    /** The folders of a member's data directory, in both systems. */
    static final String STORES = "stores";

    static final String SNAPSHOTS = "snapshots";
    private static final String LOG = "wal";
    private static final Duration LONGEST_ORDER = Duration.ofHours(1);

    private final RunningSystem system;
    private final WriteLedger ledger = new WriteLedger(1, false);
    private final LinuxAccounts accounts = new LinuxAccounts();
    private double peakResidentMb;

    RunningStores(RunningSystem system) {
        this.system = system;
    }

    /** The flags of a JVM whose keys and values take so many MiB in all. */
    static List<String> flags(int mebibytes, int commandBytes) {
        return List.of(
                "-D" + StoreMember.KEYS + "=" + ((long) mebibytes << 20) / commandBytes,
                "-D" + StoreMember.COMMAND_BYTES + "=" + commandBytes,
                // Our member has two jars with the same logback.xml, and Logback would complain at length.
                "-Dlogback.statusListenerClass=ch.qos.logback.core.status.NopStatusListener");
    }

    RunningSystem system() {
        return system;
    }

    /** Writes each key once, and returns when all members have applied that. */
    void fill() throws InterruptedException {
        ask(system.leader(), "fill");
        verify();
    }

    /**
     * Ends a follower right after some writes, and measures from the start of its new process until that has answered a linearizable read.
     */
    ResultLine restart(boolean orderly, int writesBefore) throws InterruptedException {
        ask(system.leader(), "write " + writesBefore);
        int member = system.processes().get(0) == system.leader() ? 1 : 0;
        NodeProcess follower = system.processes().get(member);
        ledger.keep(ask(follower, "counts"));
        if (orderly) {
            ask(follower, "stop");
        }
        notePeak(follower);
        follower.kill();
        double log = DiskUse.mebibytes(system.data(member).resolve(LOG));
        long begin = System.nanoTime();
        system.restart(member);
        ResultLine work = ask(system.processes().get(member), "read");
        return timed(orderly ? "restart-after-stop" : "restart-after-kill", begin, work)
                .with("logMb", log, 0);
    }

    /** Measures from the start of a process with an empty directory until it is a voter, and has answered a linearizable read. */
    ResultLine join() throws InterruptedException {
        NodeProcess leader = system.leader();
        long begin = System.nanoTime();
        NodeProcess newcomer = system.addMember();
        newcomer.send("role");
        RunningSystem.await(newcomer, "role", LONGEST_ORDER);
        ask(leader, "admit " + newest());
        return timed("join", begin, ask(newcomer, "read"));
    }

    /** Undoes {@link #join}. */
    void removeNewMember() throws InterruptedException {
        NodeProcess newcomer = system.processes().get(Place.MEMBERS);
        ledger.keep(ask(newcomer, "counts"));
        notePeak(newcomer);
        ask(system.leader(), "remove " + newest());
        system.dropNewMember();
    }

    /**
     * Throws unless every member has applied each acknowledged write once, and all have the same values in a sample of the keys.
     *
     * @return the counts of each process
     */
    List<ResultLine> verify() throws InterruptedException {
        List<ResultLine> counts = askAll(system.processes(), "counts");
        Optional<String> difference = ledger.difference(counts);
        if (difference.isPresent()) {
            throw new BenchmarkException(system.name() + ": " + difference.get());
        }
        if (counts.stream().map(line -> line.text("sample")).distinct().count() > 1) {
            throw new BenchmarkException(system.name() + ": the members have different values: " + counts);
        }
        return counts;
    }

    /** The most that any process has had resident, the ended ones included. */
    double peakResidentMb() {
        system.processes().forEach(this::notePeak);
        return peakResidentMb;
    }

    static ResultLine ask(NodeProcess member, String order) throws InterruptedException {
        member.send("store " + order);
        return answer(member);
    }

    /** The members work at the same time. */
    static List<ResultLine> askAll(List<NodeProcess> members, String order) throws InterruptedException {
        members.forEach(member -> member.send("store " + order));
        List<ResultLine> answers = new ArrayList<>();
        for (NodeProcess member : members) {
            answers.add(answer(member));
        }
        return answers;
    }

    static ResultLine answer(NodeProcess member) throws InterruptedException {
        return ResultLine.parse(RunningSystem.await(member, "store", LONGEST_ORDER));
    }

    /** What a result tells of a load. */
    static ResultLine writes(ResultLine load) {
        return ResultLine.empty()
                .with("writes", load.text("ops"))
                .with("writesPerSec", load.number("ops") / load.number("secs"), 0)
                .with("p99Ms", load.number("p99") / 1e3, 1)
                .with("maxMs", load.number("max") / 1e3, 0)
                .with("failed", load.text("errors"))
                .with("firstError", load.text("firstError"));
    }

    private String newest() {
        return system.newestMember() + " " + system.port(system.newestMember());
    }

    private ResultLine timed(String operation, long begin, ResultLine work) {
        return system.heading(operation)
                .with("seconds", (System.nanoTime() - begin) / 1e9, 2)
                .with(work.without("done"));
    }

    private void notePeak(NodeProcess member) {
        peakResidentMb = Math.max(peakResidentMb, accounts.peakResidentMb(member.pid()));
    }
}
