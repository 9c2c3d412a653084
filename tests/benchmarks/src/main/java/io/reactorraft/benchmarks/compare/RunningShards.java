package io.reactorraft.benchmarks.compare;

import static io.reactorraft.benchmarks.compare.RunningStores.ask;
import static io.reactorraft.benchmarks.load.ShardMember.SHARDS;

import io.reactorraft.Alarm;
import io.reactorraft.benchmarks.load.BenchmarkException;
import io.reactorraft.benchmarks.load.Pause;
import io.reactorraft.benchmarks.load.Place;
import io.reactorraft.benchmarks.load.ResultLine;
import io.reactorraft.benchmarks.load.ShardMember;
import io.reactorraft.benchmarks.processes.NodeProcess;
import io.reactorraft.benchmarks.processes.RunDirectory;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Three {@link ShardMember}s, of which the first proposes all writes, and the last is replaced and restarted. Each step prints a result. */
final class RunningShards {
    static final int VICTIM = 2;
    static final int COMMAND_BYTES = 4096;
    /** The loads overwrite only these keys, so that the use of the disks settles. */
    static final int HOT_MIB = 16;

    private static final int WRITES_A_MIB = (1 << 20) / COMMAND_BYTES;
    private static final int FILL_STEP_MIB = 32;
    private static final int QUIET_WRITES = 3;
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(100);
    private static final Duration BETWEEN_REPORTS = Duration.ofSeconds(3);
    private static final Duration PATIENCE = Duration.ofMinutes(30);

    private final RunningSystem system;
    private final RunningStores stores;
    private final NodeProcess writer;
    private final boolean allowsFailedWrites;
    private final PrintStream out;
    private final PrintStream progress;
    private final List<String> faults = new ArrayList<>();
    private final Set<String> alarms = new TreeSet<>();
    private final double[] peakPercent = new double[Place.MEMBERS];
    private boolean victimRuns = true;
    private long stepBegan = System.nanoTime();
    private long reported = System.nanoTime();

    RunningShards(RunningSystem system, boolean allowsFailedWrites, PrintStream out, PrintStream progress) {
        this.system = system;
        this.stores = new RunningStores(system);
        this.writer = system.processes().get(0);
        this.allowsFailedWrites = allowsFailedWrites;
        this.out = out;
        this.progress = progress;
    }

    /** Begins the steady load, and writes new keys beside it until a disk or the state has reached its limit. */
    void fill(int rate, int percent, int mostMib, Duration steady) throws InterruptedException {
        ask(writer, "spread");
        checkedWrites("range 0 " + HOT_MIB * WRITES_A_MIB);
        ask(writer, "pace " + rate);
        int mib = HOT_MIB;
        while (mib < mostMib && Arrays.stream(peakPercent).allMatch(peak -> peak < percent)) {
            int more = Math.min(FILL_STEP_MIB, mostMib - mib);
            checkedWrites("range " + (long) mib * WRITES_A_MIB + " " + more * WRITES_A_MIB);
            mib += more;
            look();
        }
        endStep("fill", checkedLap("lap").with("stateMb", mib));
        await("the steady load", any -> System.nanoTime() - stepBegan >= steady.toNanos());
        endStep("steady", checkedLap("lap"));
    }

    /** Follows the manual, and ends the steady load. A write belongs to the step in which it was proposed. */
    void replace(Path directory) throws InterruptedException {
        kill();
        awaitOtherLeaders();
        endStep("elections", RunningStores.writes(ask(writer, "lap")));
        RunDirectory.remove(directory);
        ask(writer, "replace " + VICTIM);
        restartVictim();
        await(
                "the new member's votes",
                status -> ofShards(status, "voters").stream().allMatch("3"::equals));
        ask(victim(), "counts");
        endStep("replace", checkedLap("last-lap").with("restores", restores()));
    }

    /** The first shard is busy while the member is down. The others are quiet, and the member has led some of them. */
    void restart(boolean orderly, int busyMib) throws InterruptedException {
        ask(writer, "spread");
        String leaders = look().text("leaders");
        if (orderly) {
            ask(victim(), "stop");
        }
        kill();
        awaitOtherLeaders();
        for (int half = 0; half < 2; half++) {
            checkedWrites("range 0 " + QUIET_WRITES * SHARDS);
            checkedWrites("write " + (long) busyMib * WRITES_A_MIB / 2 + " " + SHARDS);
            look();
        }
        long began = System.nanoTime();
        restartVictim();
        ask(victim(), "counts");
        double seconds = (System.nanoTime() - began) / 1e9;
        String restores = restores();
        String step = orderly ? "restart-after-stop" : "restart-after-kill";
        if (!restores.matches("\\d+(,0)+")) {
            faults.add(step + " copied quiet shards: " + restores);
        }
        endStep(
                step,
                ResultLine.empty()
                        .with("catchUpSeconds", seconds, 1)
                        .with("leaders", leaders)
                        .with("restores", restores));
    }

    /** Compares the replicas with each other and with the acknowledged writes, and answers all that went wrong in the run. */
    List<String> verify() throws InterruptedException {
        ResultLine counts = stores.verify().get(0);
        List<ResultLine> digests = RunningStores.askAll(system.processes(), "digest");
        if (digests.stream().distinct().count() > 1) {
            faults.add("the replicas differ: " + digests);
        }
        endStep("end", counts.without("done").without("sample").with("peakResidentMb", stores.peakResidentMb(), 0));
        return List.copyOf(faults);
    }

    private ResultLine checkedLap(String lap) throws InterruptedException {
        return RunningStores.writes(checkedWrites(lap));
    }

    private ResultLine checkedWrites(String order) throws InterruptedException {
        ResultLine load = ask(writer, order);
        if (load.number("errors") > 0) {
            String failure = load.text("errors") + " writes failed, the first with " + load.text("firstError");
            progress.println(failure);
            if (!allowsFailedWrites) {
                faults.add(failure);
            }
        }
        return load;
    }

    private void endStep(String step, ResultLine result) throws InterruptedException {
        look();
        ResultLine line = system.heading(step)
                .with("seconds", (System.nanoTime() - stepBegan) / 1e9, 1)
                .with(result);
        for (int member = 0; member < Place.MEMBERS; member++) {
            line = line.with(Place.id(member) + "PeakDiskPercent", peakPercent[member], 1);
        }
        out.println(line.with("alarms", String.join(",", alarms)));
        if (alarms.stream().anyMatch(alarm -> alarm.endsWith(Alarm.Kind.DISK_FULL.name()))) {
            faults.add("a disk was full in the step " + step);
        }
        alarms.clear();
        Arrays.fill(peakPercent, 0);
        stepBegan = System.nanoTime();
    }

    private void awaitOtherLeaders() throws InterruptedException {
        List<String> survivors = List.of(Place.id(0), Place.id(1));
        await("the elections", status -> survivors.containsAll(ofShards(status, "leaders")));
    }

    private void await(String what, Predicate<ResultLine> statusOfWriter) throws InterruptedException {
        while (!statusOfWriter.test(look())) {
            if (System.nanoTime() - stepBegan > PATIENCE.toNanos()) {
                throw new BenchmarkException("waited " + PATIENCE.toMinutes() + " minutes for " + what);
            }
            Pause.REAL.pass(BETWEEN_LOOKS);
        }
    }

    /** Notes the status of each member, and answers that of the writer. A member whose node has ended fails the run here. */
    private ResultLine look() throws InterruptedException {
        boolean reports = System.nanoTime() - reported > BETWEEN_REPORTS.toNanos();
        reported = reports ? System.nanoTime() : reported;
        List<ResultLine> statuses =
                RunningStores.askAll(system.processes().subList(0, victimRuns ? Place.MEMBERS : VICTIM), "status");
        for (int member = 0; member < statuses.size(); member++) {
            ResultLine status = statuses.get(member);
            String id = Place.id(member);
            peakPercent[member] = Math.max(peakPercent[member], status.number("peakDiskPercent"));
            if (!status.text("alarms").equals("-")) {
                ofShards(status, "alarms").forEach(alarm -> alarms.add(id + ":" + alarm));
            }
            if (reports && !status.text("catchUps").equals("-")) {
                ofShards(status, "catchUps").forEach(each -> progress.println(id + " " + each.replace('_', ' ')));
            }
        }
        return statuses.get(0);
    }

    private String restores() throws InterruptedException {
        return ask(victim(), "restores").text("restores");
    }

    private void kill() {
        victim().kill();
        victimRuns = false;
    }

    private void restartVictim() {
        system.restart(VICTIM);
        victimRuns = true;
    }

    private NodeProcess victim() {
        return system.processes().get(VICTIM);
    }

    private static List<String> ofShards(ResultLine status, String key) {
        return List.of(status.text(key).split(",", -1));
    }
}
