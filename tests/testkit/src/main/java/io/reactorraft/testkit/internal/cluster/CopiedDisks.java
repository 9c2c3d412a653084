package io.reactorraft.testkit.internal.cluster;

import io.reactorraft.testkit.Happening;
import java.util.concurrent.TimeUnit;

/**
 * What people do to disks in good faith: they put a member's directory back from an older copy, or clone a machine and start the
 * clone beside the original. The process with the copy must be sent away, and the original must stay.
 *
 * <p>Nothing else is wrong meanwhile. What members have seen of one another's disks is in their memory, so nobody could notice an
 * older copy after a restart of all others.
 */
final class CopiedDisks<C, R> {
    private static final long MEET_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long TELL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int MOST_STEPS = 50;

    private final SimulatedGroup<C, R> group;

    CopiedDisks(SimulatedGroup<C, R> group) {
        this.group = group;
    }

    /** One of both, to one member; nothing where the group is about to change. */
    void one(Operator<C, R> operator) {
        operator.pause();
        group.mend();
        for (int step = 0; step < MOST_STEPS && operator.isChanging(); step++) {
            group.pass(STEP_NANOS);
        }
        group.pass(MEET_NANOS);
        String id = operator.takeOverDisk();
        if (id == null) {
            return;
        }
        Directory copy = group.member(id).directory().copyFor(id);
        group.members().forEach(group::burst);
        group.pass(TELL_NANOS);
        long held = lastCommitted(group.member(id).directory());
        group.pass(TELL_NANOS); // by now the others have heard how much it holds
        if (!group.isCalmBut("") || copy.log().onDisk(SimulatedGroup.GROUP).lastIndex() >= held) {
            operator.giveBack(id);
        } else if (group.dice().permille(500)) {
            putBack(id, copy, operator);
        } else {
            cloneBeside(id, operator);
        }
    }

    private static long lastCommitted(Directory directory) {
        return directory.log().onDisk(SimulatedGroup.GROUP).hardState().getCommit();
    }

    /** Then either the latest directory is found again, or the member is replaced. */
    private void putBack(String id, Directory copy, Operator<C, R> operator) {
        SimulatedMember<C, R> original = group.member(id);
        group.story().tell(id, -17, 0, () -> "is started with an older copy of its directory");
        group.startCopy(id, id, copy);
        if (awaitEnd(id)) {
            group.story().count(Happening.OLDER_COPY_REFUSED);
        } else if (group.isCalmBut(id)) {
            group.story().violation(id + " goes on with an older copy of its directory");
        }
        if (group.dice().permille(500)) {
            group.bringBack(original);
            operator.giveBack(id);
        } else {
            operator.loseDisk(id, false);
        }
    }

    /** With the name of the original, or under an address of its own. */
    private void cloneBeside(String id, Operator<C, R> operator) {
        String clone = id + "-clone";
        group.story().tell(id, -18, 0, () -> "is cloned");
        if (group.dice().permille(500)) {
            group.move(clone, clone + ":7000");
        }
        group.startCopy(clone, id, group.member(id).directory().copyFor(clone));
        boolean ended = awaitEnd(clone);
        if (ended) {
            group.story().count(Happening.CLONE_REFUSED);
        } else if (group.isCalmBut(clone)) {
            group.story().violation(clone + " goes on beside the original");
        }
        group.dismiss(clone);
        if (!group.member(id).isRunning()) {
            group.story().violation(id + " ended because of its clone");
        }
        operator.giveBack(id);
    }

    private boolean awaitEnd(String id) {
        for (int step = 0; step < MOST_STEPS && group.member(id).isRunning(); step++) {
            if (group.story().violation() != null) {
                return true;
            }
            group.members().forEach(group::burst);
            group.pass(STEP_NANOS);
        }
        return !group.member(id).isRunning();
    }
}
