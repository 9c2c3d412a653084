package io.reactorraft.simulation.replicas;

import io.reactorraft.testkit.internal.processes.SimulatedHost.SnapshotFault;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** What goes wrong in a run. Each method lets time pass, and leaves all members running and connected. */
final class Faults {
    private static final int FLOOD_ENTRIES = 4_200;

    private final Group group;
    private final SimulatedWorld world;
    private final Clients clients;
    private final Operator operator;
    private final Absences absences;
    private final int snapshotPercent;
    private int handovers;

    Faults(Group group, Clients clients, Operator operator, Absences absences) {
        this.group = group;
        this.world = group.world();
        this.clients = clients;
        this.operator = operator;
        this.absences = absences;
        this.snapshotPercent = world.oneOf(List.of(0, 0, 10, 50)); // without new snapshots, old ones are used
    }

    /** Any fault, or a command that fails. */
    void any() {
        if (world.percent(40)) {
            failingCommand();
        } else {
            disturb();
        }
    }

    /** A fault that has nothing to do with commands. */
    void disturb() {
        switch ((int) world.between(0, 7)) {
            case 0, 1 -> crash();
            case 2 -> partition();
            case 3 -> snapshotFault();
            case 4 -> crashAll();
            case 5 -> handOver();
            case 6 -> target().host().lagApplier(Group.nanos(world.between(0, 300)));
            default -> world.roughWeather(world.percent(50));
        }
        pass(world.between(0, 1_000));
    }

    /** Lets time pass, with a snapshot at any moment of it. */
    void pass(long millis) {
        if (world.percent(snapshotPercent)) {
            Replica replica = world.oneOf(group.replicas());
            world.after(Group.nanos(world.between(0, millis)), () -> snapshot(replica));
        }
        group.pass(millis);
    }

    void snapshot(Replica replica) {
        if (replica.isUp()) {
            world.tell(replica.id(), () -> "is asked for a snapshot");
            replica.snapshot().subscribe(taken -> group.count(Reached.SNAPSHOT), failure -> {});
        }
    }

    /** Replicas forget what became of old commands in blocks of 4,096 entries. So the log grows by more, and is compacted. */
    void flood() {
        group.await(3_000, () -> group.leader().isPresent());
        long before = group.log().nextIndex();
        clients.fill(group.leader().orElseGet(this::target), FLOOD_ENTRIES);
        if (group.await(5_000, () -> group.log().nextIndex() >= before + FLOOD_ENTRIES)) {
            group.count(Reached.FLOOD);
        }
        for (int round = 0; round < 3; round++) {
            group.replicas().forEach(this::snapshot);
            pass(700);
        }
    }

    void crash() {
        down(target(), world.between(0, 2_000));
    }

    void partition() {
        Replica replica = target();
        if (world.percent(50)) {
            isolate(replica, world.between(0, 3_000));
            return;
        }
        group.count(Reached.PARTITION);
        Set<String> others = ids(other -> !other.equals(replica) && world.percent(60));
        world.tell(replica.id(), () -> "is cut off from " + others);
        others.forEach(other -> world.cut(replica.id(), other));
        pass(world.between(0, 3_000));
        world.heal();
    }

    /** The snapshot stores of some members, or of all, are at fault for a while, during which other faults come. */
    void snapshotFault() {
        group.count(Reached.SNAPSHOT_FAULT);
        SnapshotFault fault = world.oneOf(List.of(
                SnapshotFault.SAVES_FAIL, SnapshotFault.SAVES_FAIL, SnapshotFault.SLOW, SnapshotFault.LOADS_FAIL));
        boolean hitsAll = world.percent(40);
        for (Replica replica : group.replicas()) {
            if (hitsAll || world.percent(40)) {
                snapshotFault(replica, fault);
                world.after(Group.nanos(world.between(500, 8_000)), () -> snapshotFault(replica, SnapshotFault.NONE));
            }
        }
    }

    private void snapshotFault(Replica replica, SnapshotFault fault) {
        world.tell(replica.id(), () -> "has the snapshot fault " + fault);
        replica.host().snapshotFault(fault);
    }

    /** No fault lasts beyond this call. */
    void end() {
        world.roughWeather(false);
        group.traps().turn(false);
        operator.skips(true);
        for (Replica replica : group.replicas()) {
            snapshotFault(replica, SnapshotFault.NONE);
            replica.host().lagApplier(0);
        }
    }

    /** A command fails on all members or on some. The operator attends to it while other faults come. */
    void failingCommand() {
        group.await(3_000, () -> group.leader().isPresent());
        operator.namesAbsentVoters(world.percent(50));
        long kind = world.between(0, 9);
        if (kind < 3) {
            failBehindTheLeader();
        } else {
            Set<String> failsOn = ids(replica -> kind < 8 || world.percent(50));
            do {
                send(target(), failsOn);
            } while (world.percent(25));
            pass(world.between(0, 2_500));
            if (world.percent(30)) {
                leave(world.oneOf(group.replicas()));
            } else if (world.percent(50)) {
                disturb();
            }
        }
        group.await(world.between(1_000, 9_000), () -> group.running().stream().noneMatch(Operator::isHalted));
    }

    /** The leader applies and acknowledges a command on which all others fail, and leaves before anybody asks for a skip. */
    private void failBehindTheLeader() {
        Replica leader = group.leader().orElseGet(this::target);
        operator.skips(world.percent(30));
        send(leader, ids(replica -> !replica.equals(leader)));
        pass(world.between(0, 1_500));
        world.after(Group.nanos(3_000), () -> operator.skips(true));
        leave(leader);
    }

    private void send(Replica replica, Set<String> failsOn) {
        group.count(failsOn.size() == group.replicas().size() ? Reached.FAILURE_ON_ALL : Reached.FAILURE_ON_SOME);
        clients.send(replica, failsOn);
    }

    /** The member is away for long enough that the others could skip an entry. */
    void leave(Replica replica) {
        long millis = world.between(3_000, 6_500);
        if (world.percent(60)) {
            down(replica, millis);
        } else {
            isolate(replica, millis);
        }
    }

    private void down(Replica replica, long millis) {
        group.count(Reached.CRASH);
        replica.crash();
        absences.leaves(replica);
        pass(millis);
        absences.returns(replica);
        replica.start();
    }

    void isolate(Replica replica, long millis) {
        group.count(Reached.PARTITION);
        world.tell(replica.id(), () -> "is cut off");
        ids(other -> !other.equals(replica)).forEach(other -> world.cut(replica.id(), other));
        absences.leaves(replica);
        pass(millis);
        absences.returns(replica);
        world.tell(replica.id(), () -> "is connected again");
        world.heal();
    }

    private void crashAll() {
        group.count(Reached.CRASH);
        group.replicas().forEach(Replica::crash);
        group.pass(world.between(0, 200));
        group.replicas().forEach(Replica::start);
    }

    private void handOver() {
        String next = world.oneOf(group.replicas()).id();
        group.leader().ifPresent(leader -> {
            handovers++;
            leader.node()
                    .transferLeadership(next)
                    .doFinally(signal -> handovers--)
                    .subscribe(done -> {}, failure -> {});
        });
    }

    /** Waits for the handovers that are under way, so that the leader stays. A leader that has crashed never answers. */
    void awaitHandovers() {
        group.await(3_000, () -> handovers == 0);
    }

    /** The leader in half of the cases. */
    private Replica target() {
        Replica any = world.oneOf(group.replicas());
        return world.percent(50) ? group.leader().orElse(any) : any;
    }

    private Set<String> ids(Predicate<Replica> which) {
        return new TreeSet<>(
                group.replicas().stream().filter(which).map(Replica::id).toList());
    }
}
