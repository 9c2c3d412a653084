package io.reactorraft.internal.node;

import io.reactorraft.core.StepOutcome;
import io.reactorraft.internal.apply.ApplyListener;
import io.reactorraft.internal.directory.Configurations;
import io.reactorraft.internal.loop.Inbox;
import io.reactorraft.internal.read.LeaseKeeping;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.replicated.Roster;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Reacts to the progress of the apply thread: the core hears of it, changes of the members take effect, and a snapshot
 * may be due. Apply thread; the loop does what touches the core.
 */
final class AppliedWork implements ApplyListener {
    private final NodeComponents<?, ?> parts;
    private final LeaseKeeping leases;
    private final DelayedMessages messages;
    private long awaitedIndex;
    private @Nullable Roster followed; // on the loop

    AppliedWork(NodeComponents<?, ?> parts, LeaseKeeping leases, DelayedMessages messages) {
        this.messages = messages;
        this.parts = parts;
        this.leases = leases;
    }

    @Override
    public void applied(long lastIndex, List<Entry> changes, Roster roster) {
        long awaitedBefore = awaitedIndex;
        awaitedIndex = parts.applier().machines().awaitedIndex();
        boolean isAwaited = awaitedIndex != awaitedBefore;
        Inbox.Event report = following(changes, roster, core -> {
            if (isAwaited) {
                messages.releaseCommits(core);
            }
            if (core.applied(lastIndex) != StepOutcome.TAKEN) {
                throw new IllegalStateException(
                        "the applier reports entries up to " + lastIndex + ", which the core has not handed out");
            }
        });
        if (isAwaited || !changes.isEmpty() || parts.node().share() == null) {
            parts.node().loop().post(report);
        } else {
            parts.node().loop().postAfterRound(report); // the groups of a host share the wake-up
        }
        parts.streams().wake();
        parts.snapshots().consider();
    }

    /** The changes take effect, so that the node can be elected. */
    @Override
    public void halted(List<Entry> changes, Roster roster, long index) {
        parts.node().loop().post(following(changes, roster, core -> core.configuredUpTo(index)));
        parts.streams().wake();
    }

    private Inbox.Event following(List<Entry> changes, Roster roster, Inbox.Event then) {
        long index = parts.applier()
                .view()
                .index(); // of the roster: entries that a snapshot overtakes are reported, but not applied
        Configurations configurations = parts.configurations();
        return core -> {
            configurations.apply(core, changes, roster, index);
            then.runOn(core);
            boolean hadNoLeases = leases.update(core);
            if (hadNoLeases || !changes.isEmpty()) {
                configurations.leadAlone(core); // not before the change counts as applied: the core would refuse
            }
            if (!roster.equals(followed)) {
                followed = roster;
                parts.members().membersChanged(roster);
            }
        };
    }

    @Override
    public Mono<Void> beforeRebuild() {
        return parts.snapshots().settle();
    }

    /**
     * A member that reads of the time before it joined has acknowledged nothing. An uncertain entry was in the log at the start, and a
     * replay may not have reported the members yet.
     */
    @Override
    public void undid(long index, boolean isCertain) {
        parts.node().loop().post(core -> {
            if (!isCertain || parts.directory().knowsItself()) {
                parts.health().undid(index, isCertain);
            }
        });
    }

    @Override
    public void restored(SnapshotMetadata snapshot, Roster roster) {
        parts.snapshots().beginsWith(snapshot);
        parts.streams().wake();
        parts.node().loop().post(core -> {
            parts.configurations().membersChanged(roster, snapshot.getIndex());
            followed = roster;
            parts.members().membersChanged(roster);
        });
    }
}
