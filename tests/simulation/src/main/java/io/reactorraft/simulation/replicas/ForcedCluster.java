package io.reactorraft.simulation.replicas;

import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.List;
import java.util.Set;

/**
 * A new history, after a run has settled. One member is down while the others write. Then it goes on alone, and the others join it with
 * empty disks. So clients hold positions whose indices now belong to other commands.
 */
final class ForcedCluster {
    private static final int COMMANDS = 6;

    private final Group group;
    private final SimulatedWorld world;
    private final Clients clients;
    private final Ending ending;

    ForcedCluster(Group group, Clients clients, Ending ending) {
        this.group = group;
        this.world = group.world();
        this.clients = clients;
        this.ending = ending;
    }

    void run() {
        Replica survivor = world.oneOf(group.replicas());
        List<Replica> others = group.replicas().stream()
                .filter(replica -> !replica.equals(survivor))
                .toList();
        survivor.crash();
        write(others);
        others.forEach(Replica::loseDisk);
        long last = survivor.host().forceNewCluster();
        world.tell(survivor.id(), () -> "is forced to go on alone after index " + last);
        group.count(Reached.FORCED_CLUSTER);
        group.forcedAfter(last);
        group.oracle().lostAfter(last);
        group.log().lostAfter(Math.min(last, group.log().nextIndex() - 1));
        group.replicas().forEach(Replica::nextHistory);
        group.traps().setAgain();
        survivor.start();
        write(List.of(survivor));
        group.traps().turn(false);
        if (group.isOnDisk() && !group.await(60_000, () -> group.leader().isPresent())) {
            world.violation(survivor.id() + " does not lead its forced cluster");
            return;
        }
        for (Replica other : others) {
            boolean[] isAnswered = {false};
            other.start();
            survivor.node()
                    .membership()
                    .add(other.member())
                    .doFinally(signal -> isAnswered[0] = true)
                    .subscribe(members -> {}, refusal -> world.tell("operator", () -> "is refused: " + refusal));
            group.await(30_000, () -> isAnswered[0]);
        }
        write(group.replicas());
        ending.recover();
    }

    private void write(List<Replica> members) {
        group.await(10_000, () -> group.leader().isPresent());
        for (int i = 0; i < COMMANDS; i++) {
            clients.send(world.oneOf(members), Set.of());
            group.pass(world.between(0, 500));
        }
        group.pass(1_000);
    }
}
