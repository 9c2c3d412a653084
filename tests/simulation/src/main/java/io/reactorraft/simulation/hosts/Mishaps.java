package io.reactorraft.simulation.hosts;

import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Faults that wait for one {@link Step}, and the speed of the links. */
final class Mishaps {
    private static final int FAST_MILLIS = 20;

    private enum Kind {
        SENDER_CRASHES,
        RECEIVER_CRASHES,
        TRANSFER_IS_CUT,
        LEADER_HANDS_OVER,
        LEADER_IS_CUT_OFF,
        DISK_FILLS
    }

    private final Scene scene;
    private final Map<Step, Kind> waiting = new EnumMap<>(Step.class);
    private long millisPerBuffer = FAST_MILLIS;

    Mishaps(Scene scene) {
        this.scene = scene;
    }

    long millisPerBuffer() {
        return millisPerBuffer;
    }

    void slowLinks(long millis) {
        millisPerBuffer = millis;
    }

    /** Chooses the faults of the next copies, and of the next return of a shard. */
    void choose() {
        SimulatedWorld world = scene.world;
        List<Kind> crashes = List.of(Kind.SENDER_CRASHES, Kind.RECEIVER_CRASHES);
        for (long left = world.between(1, 3); left > 0; left--) {
            waiting.put(world.oneOf(Step.OF_A_COPY), world.oneOf(world.percent(50) ? crashes : List.of(Kind.values())));
        }
        if (world.percent(15)) { // Many handovers are refused, because another fault has hit the successor.
            waiting.put(world.oneOf(Step.OF_A_COPY), Kind.LEADER_HANDS_OVER);
        }
        if (world.percent(30)) {
            waiting.put(Step.HALF_SENT, Kind.TRANSFER_IS_CUT);
        }
        waiting.put(world.oneOf(Step.OF_A_RETURN), Kind.RECEIVER_CRASHES);
    }

    /** No more faults come, links are fast, and disks have their room again. */
    void end() {
        waiting.clear();
        millisPerBuffer = FAST_MILLIS;
        scene.hosts.forEach(host -> host.disk().removeForeignFiles());
    }

    /** The group is at this step on this host, which is the sender of a capture, and else the receiver. */
    void pass(Step step, Host host, Group group) {
        Optional<Host> leader = group.leader().map(shard -> shard.host);
        Optional<Host> sender = step == Step.CAPTURED ? Optional.of(host) : leader;
        Optional<Host> receiver = step == Step.CAPTURED ? mostBehind(group) : Optional.of(host);
        Kind kind = sender.isEmpty() || receiver.isEmpty() ? null : waiting.remove(step);
        if (kind == null) {
            return;
        }
        scene.world.tell(group.id + "/" + host.id, () -> "meets " + kind + " at " + step);
        switch (kind) {
            case SENDER_CRASHES -> crash(sender.get(), step.crashOf("sender"));
            case RECEIVER_CRASHES -> crash(receiver.get(), step.crashOf("receiver"));
            case TRANSFER_IS_CUT -> List.copyOf(scene.rules.transfers).forEach(Transfer::cut);
            case LEADER_HANDS_OVER -> handOver(group, receiver.get());
            case LEADER_IS_CUT_OFF -> cutOff(sender.get());
            case DISK_FILLS -> fill(scene.world.percent(50) ? sender.get() : receiver.get());
        }
    }

    private Optional<Host> mostBehind(Group group) {
        return group.running().stream()
                .min(Comparator.comparingLong(shard -> shard.chain.index))
                .map(shard -> shard.host);
    }

    private void crash(Host host, String counted) {
        scene.count(counted);
        host.crash();
        scene.after(scene.world.between(100, 4_000), host::start);
    }

    private void handOver(Group group, Host receiver) {
        group.leader().ifPresent(leader -> {
            List<Host> others = new ArrayList<>(group.hosts);
            others.removeAll(List.of(leader.host, receiver));
            leader.node
                    .transferLeadership(scene.world.oneOf(others).id)
                    .subscribe(done -> scene.count(Reached.NEW_LEADER_DURING_A_COPY), refused -> {});
        });
    }

    private void cutOff(Host host) {
        host.moveTo(-2 - scene.hosts.indexOf(host));
        scene.after(scene.world.between(500, 5_000), () -> host.moveTo(0));
    }

    private void fill(Host host) {
        Disk disk = host.disk();
        if (!disk.isFilled) {
            host.tell("has a full disk");
            scene.count(Reached.FULL_DISK);
            disk.isFilled = true;
            disk.foreignBytes += disk.freeBytes();
            scene.after(scene.world.between(1_000, 8_000), () -> {
                host.tell("has room again");
                disk.removeForeignFiles();
                disk.isFilled = false;
            });
        }
    }

    /** Other programs leave a few MiB above the floor, beside all that the host needs without a catch-up. */
    void tighten(Host host) {
        long stores = scene.groupsOf(host).stream()
                .mapToLong(group -> group.storeBytes)
                .sum();
        long spare = scene.world.between(2, 12) * Scene.MIB;
        host.tell("has " + spare / Scene.MIB + " MiB to spare");
        host.disk().foreignBytes = Disk.TOTAL_BYTES - stores - Disk.LOG_BUDGET_BYTES - Disk.FLOOR_BYTES - spare;
    }
}
