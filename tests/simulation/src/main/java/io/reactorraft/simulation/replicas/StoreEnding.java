package io.reactorraft.simulation.replicas;

import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.List;

/** What a store on disk is for, checked once the faults have ended: no copy of the state stays, and a restart applies nothing again. */
final class StoreEnding {
    /** After many failed snapshots, a member waits for a minute before the next one. */
    private static final long THIN_MILLIS = 120_000;

    private final Group group;
    private final SimulatedWorld world;
    private final Operator operator;
    private final Ending ending;

    StoreEnding(Group group, Operator operator, Ending ending) {
        this.operator = operator;
        this.group = group;
        this.world = group.world();
        this.ending = ending;
    }

    /** No client may write any more. */
    void run() {
        if (ending.recover() && world.percent(40)) {
            replaceFollower();
        }
        if (!ending.recover()) {
            return;
        }
        if (!group.await(THIN_MILLIS, () -> withNeedlessCopy().isEmpty())) {
            world.violation(withNeedlessCopy() + " keep a full snapshot, although nobody needs one");
        }
        Replica replica = world.oneOf(group.replicas());
        // A stop does not wait long for slow parts, and then does without its commit.
        if (ending.recover() && replica.store() != null && !group.hasSlowLedgers()) {
            restart(replica);
        }
    }

    /** A member with an empty disk needs a full snapshot, if the log was ever compacted. Crashes and errors come while it joins. */
    private void replaceFollower() {
        Replica replica = world.oneOf(group.replicas());
        group.leader().filter(leader -> !leader.equals(replica)).ifPresent(leader -> {
            operator.replace(replica, leader);
            group.traps().setAgain();
            group.pass(4_000);
            group.traps().turn(false);
        });
    }

    private List<String> withNeedlessCopy() {
        return group.running().stream()
                .filter(replica -> replica.store() != null && !replica.wasAskedForSnapshot())
                .filter(replica -> replica.host().snapshotIndex() > 0)
                .filter(replica -> !SnapshotMarks.isThin(replica.host().snapshotMark()))
                .map(Replica::id)
                .toList();
    }

    private void restart(Replica replica) {
        DiskLedger before = replica.store();
        long applied = replica.node().status().appliedIndex();
        replica.stop();
        if (before == null || !replica.hasEnded() || before.hasDroppedChanges()) {
            world.violation(replica.id() + " has not committed its store at an orderly stop");
        }
        replica.start();
        DiskLedger after = replica.store();
        if (!ending.recover() || after == null) {
            return;
        }
        if (after.firstAppliedIndex() <= applied) {
            world.violation(replica.id() + " applies index " + after.firstAppliedIndex()
                    + " again after an orderly stop at index " + applied);
        }
        group.count(StoreReached.RESTART_THAT_APPLIES_NOTHING_AGAIN);
    }
}
