package io.reactorraft.simulation.hosts;

import io.reactorraft.simulation.replicas.Goal;
import io.reactorraft.testkit.SimulationReport;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One seed. A member falls behind three times, and each time all groups have to become whole again. */
public final class HostRun {
    private static final int EPISODES = 3;
    private static final long RECOVERY_MILLIS = 180_000;

    private final SimulatedWorld world;
    private final Scene scene;
    private final Rules rules;
    private final Operator operator;

    /**
     * How a run went.
     *
     * @param digest of all that happened: two runs of a seed have the same
     * @param violation what must never have happened; null: nothing
     */
    public record Result(
            long events,
            long digest,
            Map<String, Long> reached,
            @Nullable String violation) {}

    private HostRun(SimulatedWorld world) {
        this.world = world;
        this.scene = new Scene(world);
        this.rules = scene.rules;
        this.operator = new Operator(scene);
    }

    /** Runs the seed on the caller's thread. {@code story} is told every step; null: nobody is. */
    public static Result run(long seed, @Nullable Consumer<String> story) {
        try (SimulatedWorld world = new SimulatedWorld(seed, story)) {
            HostRun run = new HostRun(world);
            run.play();
            SimulationReport report = world.report(seed);
            return new Result(report.events(), report.digest(), run.scene.reached, report.violation());
        }
    }

    /** How often so many runs have to reach each thing, or they prove nothing. Rare things are demanded only of many runs. */
    public static Map<String, Long> goals(long runs) {
        Map<String, Long> least = new LinkedHashMap<>();
        for (Reached each : Reached.values()) {
            least.put(each.toString(), Goal.share(each.inThousandRuns(), runs) / 10);
        }
        long crashes = runs / 100;
        Step.OF_A_COPY.forEach(step -> least.put(step.crashOf("sender"), crashes));
        Step.OF_A_COPY.forEach(step -> least.put(step.crashOf("receiver"), crashes));
        Step.OF_A_RETURN.forEach(step -> least.put(step.crashOf("receiver"), crashes));
        return least;
    }

    private void play() {
        scene.hosts.forEach(Host::start);
        scene.groups.forEach(Group::beginToWrite);
        recover();
        scene.pass(world.between(0, 4_000));
        long shortOne = world.between(0, EPISODES - 1);
        for (int i = 0; i < EPISODES && !world.hasEnded(); i++) {
            Host host = world.oneOf(scene.hosts);
            boolean isRough = world.percent(70);
            switch (i == shortOne ? 0 : (int) world.between(1, 3)) {
                case 0 -> shortAbsence(host);
                case 1 -> catchUp(host, isRough, () -> leave(host, world.between(8_000, 30_000)));
                case 2 -> catchUp(host, isRough, () -> operator.replaceMachine(host));
                default -> catchUp(host, isRough, () -> returnShard(host, isRough));
            }
        }
        scene.groups.forEach(Group::stopWriting);
        recover();
    }

    private void beginUndisturbed() {
        scene.await(
                RECOVERY_MILLIS,
                () -> scene.hosts.stream().allMatch(host -> host.disk().isKnownToHaveRoom()));
        rules.beginUndisturbed();
    }

    private void leave(Host host, long millis) {
        if (world.percent(70)) {
            host.crash();
        } else {
            host.moveTo(1);
        }
        scene.pass(millis);
    }

    private void comeBack(Host host) {
        host.moveTo(0);
        host.start();
    }

    /** The busy group writes more than the log's budget meanwhile, and less than the stores of any host. */
    private void shortAbsence(Host host) {
        world.tell("next:", () -> "a short absence of " + host.id);
        beginUndisturbed();
        Map<Group, Long> written = new LinkedHashMap<>();
        scene.groupsOf(host).forEach(group -> written.put(group, group.writtenBytes()));
        List<Group> led = scene.groups.stream()
                .filter(group ->
                        group.leader().filter(leader -> leader.host == host).isPresent())
                .toList();
        leave(host, world.between(500, 8_000));
        written.entrySet()
                .removeIf(each -> each.getKey().writtenBytes() - each.getValue() >= each.getKey().storeBytes / 3);
        written.keySet().forEach(group -> rules.expectNoCopy(group, host));
        comeBack(host);
        recover();
        for (Group group : rules.isUndisturbed() ? written.keySet() : Set.<Group>of()) {
            scene.count(
                    led.contains(group)
                            ? Reached.RETURN_TO_A_NEW_LEADER_WITHOUT_A_COPY
                            : Reached.RETURN_WITHOUT_A_COPY);
        }
        rules.disturb();
    }

    private void catchUp(Host host, boolean isRough, Runnable fallBehind) {
        world.tell("next:", () -> host.id + " falls behind, " + (isRough ? "with further faults" : "undisturbed"));
        boolean isTight = isRough && world.percent(40);
        if (isRough) {
            scene.mishaps.choose();
            scene.hosts.stream().filter(each -> isTight && world.percent(70)).forEach(scene.mishaps::tighten);
        } else {
            beginUndisturbed();
        }
        scene.mishaps.slowLinks(world.oneOf(isTight ? List.of(250, 1_500) : List.of(20, 100, 250)));
        fallBehind.run();
        comeBack(host);
        scene.pass(500);
        scene.await(30_000, () -> lack() == null);
        scene.mishaps.end();
        recover();
        scene.groupsOf(host).stream()
                .filter(group -> rules.isUndisturbed() && rules.hasCopied(group, host) && group.storeBytes > 0)
                .forEach(group -> scene.count(Reached.ONE_COPY_BESIDE_A_BUSY_GROUP));
        rules.disturb();
    }

    /** Only a group of four can give a shard up while one more voter is away. That voter then meets the newcomer alone. */
    private void returnShard(Host host, boolean isRough) {
        Group group = world.oneOf(scene.groupsOf(host));
        if (!isRough || scene.hosts.size() < 4) {
            operator.returnShard(group, host);
            return;
        }
        Host stale =
                world.oneOf(scene.hosts.stream().filter(other -> other != host).toList());
        stale.moveTo(1);
        operator.returnShard(scene.group("quiet"), host);
        scene.pass(world.oneOf(List.of(0, 300, 3_000)));
        host.moveTo(1);
        scene.count(Reached.RETURN_BESIDE_A_STALE_VOTER);
        scene.pass(world.between(2_000, 6_000));
        stale.moveTo(0);
    }

    private void recover() {
        if (!scene.await(RECOVERY_MILLIS, () -> lack() == null)) {
            world.violation("the faults have ended, but " + lack());
        }
    }

    private @Nullable String lack() {
        for (Host host : scene.hosts) {
            if (!host.isUp() || host.disk().isFilled || !host.isBeside(scene.hosts.get(0))) {
                return "a fault of " + host.id + " lasts";
            }
        }
        for (Group group : scene.groups) {
            String lack = group.lack();
            if (lack != null) {
                return lack;
            }
        }
        return rules.leftover();
    }
}
