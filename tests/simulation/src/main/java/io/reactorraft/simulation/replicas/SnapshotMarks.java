package io.reactorraft.simulation.replicas;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.testkit.internal.processes.SimulatedHost.SnapshotStep;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.util.function.Consumer;

/** Follows the snapshots of one process, in a run with stores on disk. It judges each mark, and passes the traps between the steps. */
final class SnapshotMarks implements Consumer<SnapshotStep> {
    private final Replica replica;
    private final Group group;
    private final SimulatedWorld world;
    private boolean wasThin;
    private long installedIndex;
    private int unfinishedSaves;

    SnapshotMarks(Replica replica, Group group) {
        this.replica = replica;
        this.group = group;
        this.world = group.world();
        this.wasThin = isThin(replica.host().snapshotMark());
        this.installedIndex = replica.host().installedIndex();
    }

    static boolean isThin(SnapshotMetadata snapshot) {
        return snapshot.getThinFormat() > 0;
    }

    /** Whether a snapshot has failed, or is being saved. After a failure a store goes on with thin snapshots. */
    boolean hasUnfinishedSave() {
        return unfinishedSaves > 0;
    }

    @Override
    public void accept(SnapshotStep step) {
        switch (step) {
            case BEFORE_SAVE -> unfinishedSaves++;
            case AFTER_SAVE -> unfinishedSaves--;
            case AFTER_MARK -> marked(replica.host().snapshotMark());
            default -> {}
        }
        if (replica.store() != null) {
            group.traps().pass(replica, CrashPoint.valueOf(step.name()));
        }
    }

    private void marked(SnapshotMetadata mark) {
        boolean isLeaders = replica.host().installedIndex() != installedIndex;
        installedIndex = replica.host().installedIndex();
        world.tell(
                replica.id(),
                () -> "marks " + (isLeaders ? "a leader's " : "its own ") + (isThin(mark) ? "thin" : "full")
                        + " snapshot at index " + mark.getIndex());
        if (isThin(mark) && isLeaders) {
            world.violation(replica.id() + " was sent a thin snapshot");
        } else if (isThin(mark)) {
            requireStoreAt(mark);
            group.count(StoreReached.THIN_MARK);
        } else if (isLeaders && replica.store() != null) {
            group.count(StoreReached.LEADERS_SNAPSHOT_INTO_A_STORE);
            if (group.leader().filter(leader -> leader.store() != null).isPresent()) {
                group.count(StoreReached.STORES_SNAPSHOT_INTO_A_STORE);
            }
        } else if (isLeaders
                && group.leader().filter(leader -> leader.store() != null).isPresent()) {
            group.count(StoreReached.STORES_SNAPSHOT_INTO_AN_ORDINARY_STATE_MACHINE);
        } else if (!isLeaders && wasThin && !replica.wasAskedForSnapshot()) {
            world.violation(replica.id() + " writes its store to a file, although nobody has asked for one");
        }
        wasThin = isThin(mark);
    }

    /** A crash at this moment must leave a store that the log can count on. */
    private void requireStoreAt(SnapshotMetadata mark) {
        ByteString note = FileImage.of(replica.host().dataDir()).note();
        if (note == null || DiskLedger.endOf(note).getIndex() < mark.getIndex()) {
            world.violation(replica.id() + " marks a thin snapshot at index " + mark.getIndex() + ", and its store "
                    + (note == null
                            ? "has no note"
                            : "ends at index " + DiskLedger.endOf(note).getIndex()));
        }
    }
}
