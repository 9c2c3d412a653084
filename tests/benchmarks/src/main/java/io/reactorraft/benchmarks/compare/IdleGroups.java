package io.reactorraft.benchmarks.compare;

import io.reactorraft.benchmarks.load.GroupMember;
import io.reactorraft.benchmarks.load.Pause;
import io.reactorraft.benchmarks.load.Place;
import io.reactorraft.benchmarks.load.ResultLine;
import io.reactorraft.benchmarks.processes.NodeProcess;
import io.reactorraft.benchmarks.results.ResultTable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Measures how groups that have been idle take their first write, and how they cope with the loss of a host. */
final class IdleGroups {
    /** One group for a write at the leader, and one for a write at a follower. */
    static final int MIN_GROUPS = 2;

    private static final int MAX_SAMPLES = 150;
    /** Long enough for a write's last messages, and too short for a group to fall asleep again. */
    private static final Duration BETWEEN_WRITES = Duration.ofMillis(20);

    /** An election that a write causes has begun by then. */
    private static final Duration AFTER_THE_WRITES = Duration.ofSeconds(3);

    private static final Duration TO_FALL_ASLEEP = Duration.ofSeconds(20);
    private static final Duration IDLE_AFTER_RECOVERY = Duration.ofSeconds(3);

    private final RunningSystem system;
    private final RunningGroups running;
    private final int groups;

    IdleGroups(RunningSystem system, RunningGroups running, int groups) {
        this.system = system;
        this.running = running;
        this.groups = groups;
    }

    /**
     * Writes twice to each of some groups, with the same pause before every write. Only the first write meets a group that was idle. A
     * group's next write follows the first write of another group, so neither kind finds its process fresh from the write before. Writes
     * at a follower go to other groups than writes at the leader.
     */
    ResultLine wake(boolean atFollower) throws InterruptedException {
        long terms = RunningGroups.sum(running.ask("sleep"), "terms");
        int samples = Math.min(MAX_SAMPLES, groups / 2);
        List<ResultLine> first = new ArrayList<>();
        List<ResultLine> next = new ArrayList<>();
        int lowest = atFollower ? samples : 0;
        for (int sample = 0; sample <= samples; sample++) {
            if (sample < samples) {
                first.add(timeWrite(lowest + sample, atFollower));
            }
            if (sample > 0) {
                next.add(timeWrite(lowest + sample - 1, atFollower));
            }
        }
        Pause.REAL.pass(AFTER_THE_WRITES);
        return system.heading("wake")
                .with("at", atFollower ? "follower" : "leader")
                .with("writes", samples)
                .with(latencies("first", first))
                .with(latencies("next", next))
                .with("firstToNext", millis(first, 50) / millis(next, 50), 2)
                .with("newTerms", RunningGroups.sum(running.ask("sleep"), "terms") - terms);
    }

    /** SIGSTOP leaves the connections open, so the other hosts can notice only the silence. */
    ResultLine freeze(int member) throws InterruptedException, IOException {
        ResultLine before = rest("freeze");
        NodeProcess frozen = system.processes().get(member);
        long begin = System.nanoTime();
        frozen.signal("STOP");
        ResultLine outage = writeWithout(member, begin);
        long back = System.nanoTime();
        frozen.signal("CONT");
        return before.with(outage).with(recover(back));
    }

    /** The recovery includes the start of a new JVM. */
    ResultLine kill(int member, Duration window) throws InterruptedException {
        running.keepCounts(member);
        ResultLine before = rest("kill");
        long begin = System.nanoTime();
        system.processes().get(member).signalKill();
        ResultLine outage = writeWithout(member, begin).with(idleDuringOutage(window));
        long back = System.nanoTime();
        system.restart(member);
        running.askOne(member, "ready");
        return before.with(outage).with(recover(back));
    }

    private ResultLine rest(String fault) throws InterruptedException {
        awaitSleep();
        return system.heading(fault).with("groups", groups).with("asleepBefore", asleep());
    }

    /** Each survivor writes to half of the groups. */
    private ResultLine writeWithout(int member, long begin) throws InterruptedException {
        List<NodeProcess> survivors = new ArrayList<>(system.processes());
        survivors.remove(member);
        for (int half = 0; half < survivors.size(); half++) {
            survivors.get(half).send("groups half " + half);
        }
        long retries = RunningGroups.sum(RunningGroups.answers(survivors), "retries");
        return ResultLine.empty()
                .with("allWrittenSeconds", (System.nanoTime() - begin) / 1e9, 2)
                .with("retries", retries);
    }

    private ResultLine idleDuringOutage(Duration window) throws InterruptedException {
        Pause.REAL.pass(window);
        double[] percents = running.percentsOfCore(window);
        return ResultLine.empty()
                .with("downPercentOfCore", Place.forAll(each -> ResultTable.decimals(percents[each], 1)));
    }

    /** The check of the writes comes last, because its reads cost CPU time. */
    private ResultLine recover(long back) throws InterruptedException {
        double spread = running.awaitSpread(false) ? (System.nanoTime() - back) / 1e9 : Double.NaN;
        double asleep = awaitSleep() ? (System.nanoTime() - back) / 1e9 : Double.NaN;
        double[] percents = running.percentsOfCore(IDLE_AFTER_RECOVERY);
        ResultLine line = ResultLine.empty()
                .with("backToSpreadSeconds", spread, 1)
                .with("backToAsleepSeconds", asleep, 1)
                .with("thenPercentOfCore", Place.forAll(member -> ResultTable.decimals(percents[member], 1)))
                .with("led", RunningGroups.led(running.ask("leaders")))
                .with("asleepAfter", asleep())
                .with("rssMb", running.residentMb());
        running.verify();
        return line;
    }

    /** Waits until every group sleeps in every process. Returns false if that takes too long. */
    private boolean awaitSleep() throws InterruptedException {
        long end = System.nanoTime() + TO_FALL_ASLEEP.toNanos();
        while (RunningGroups.sum(running.ask("sleep"), "asleep") < (long) groups * Place.MEMBERS) {
            if (System.nanoTime() - end > 0) {
                return false;
            }
            Pause.REAL.pass(RunningGroups.BETWEEN_QUESTIONS);
        }
        return true;
    }

    private String asleep() throws InterruptedException {
        List<ResultLine> answers = running.ask("sleep");
        return Place.forAll(member -> answers.get(member).text("asleep"));
    }

    private ResultLine timeWrite(int group, boolean atFollower) throws InterruptedException {
        int member = (GroupMember.preferredLeader(group) + (atFollower ? 1 : 0)) % Place.MEMBERS;
        Pause.REAL.pass(BETWEEN_WRITES);
        return running.askOne(member, "time " + group);
    }

    private static ResultLine latencies(String name, List<ResultLine> writes) {
        return ResultLine.empty()
                .with(name + "Asleep", RunningGroups.sum(writes, "asleep"))
                .with(name + "P50Ms", millis(writes, 50), 2)
                .with(name + "P90Ms", millis(writes, 90), 2)
                .with(name + "MaxMs", millis(writes, 100), 2);
    }

    private static double millis(List<ResultLine> writes, int percentile) {
        double[] sorted = writes.stream()
                .mapToDouble(write -> write.number("millis"))
                .sorted()
                .toArray();
        return sorted[(sorted.length * percentile + 99) / 100 - 1];
    }
}
