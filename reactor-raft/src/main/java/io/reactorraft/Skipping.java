package io.reactorraft;

import io.reactorraft.proto.Entry;
import io.reactorraft.proto.SnapshotMetadata;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Halts the {@link Applier} in front of an entry, and frees it once the log has every replica pass over that entry ({@link RaftNode#skip}).
 *
 * <p><b>Threads.</b> Apply thread, but for {@link #halt}.
 */
final class Skipping {
    private static final Logger LOG = LoggerFactory.getLogger(Skipping.class);

    private final NodeContext node;
    private final ReplicatedState state;
    private final ApplierStages stages;
    private final Rewind rewind;
    private final Steps applier;
    private volatile @Nullable ApplierHalt halt;
    private SkipSearch search = new SkipSearch(Entry.getDefaultInstance()); // of the latest halt
    private long lastIndexAtStart;

    /** What the applier does on the way. */
    interface Steps {
        ApplyListener listener();

        /** Loads the snapshot from which entries are applied again. */
        void load(SnapshotMetadata snapshot);

        /** Passes over the entry, and goes on from the state as it is. */
        void goOnAfter(Entry poison);
    }

    Skipping(NodeContext node, ReplicatedState state, ApplierStages stages, Rewind rewind, Steps applier) {
        this.node = node;
        this.state = state;
        this.stages = stages;
        this.rewind = rewind;
        this.applier = applier;
    }

    /** The loop begins. */
    void begin() {
        lastIndexAtStart = node.services().log().view(node.groupId()).lastIndex();
    }

    /** Where the applier halted; null once it goes on. Any thread. */
    @Nullable
    ApplierHalt halt() {
        return halt;
    }

    ApplierHalt haltAt(Entry entry, Throwable failure) {
        stages.moveTo(ApplierStage.HALTED); // first: there may be no memory for the rest
        ApplierHalt at = ApplierHalt.at(node.settings().logPrefix(), entry, failure);
        halt = at;
        LOG.error("{}", at.message(), failure);
        search = new SkipSearch(entry);
        node.loop().wake(); // the loop's turn tells the proposals and reads that wait there
        return at;
    }

    /** See {@link SkipSearch#configuredUpTo}. */
    long configuredUpTo() {
        return search.configuredUpTo();
    }

    /** The state is whole again. */
    void free() {
        if (halt != null) {
            halt = null;
            node.loop().wake();
        }
    }

    /** Searches the committed entries up to {@code durable} for a skip. */
    void search(long durable) {
        if (stages.now() != ApplierStage.HALTED || halt == null) {
            return;
        }
        long appliedHere = search.appliedHere(state.runtime());
        if (appliedHere > 0) {
            if (!search.hadHalted(node.settings().id())) {
                applier.listener().undid(appliedHere, true);
            }
            rewind(appliedHere);
        } else if (durable > search.searchedTo()) {
            stages.await(ApplierStage.SEARCHING, Applier.read(node, search.searchedTo() + 1, durable), this::searched);
        }
    }

    private void searched(List<Entry> entries) {
        stages.moveTo(ApplierStage.HALTED);
        Entry found = search.find(entries);
        if (found == null) {
            long configuredUpTo = search.configuredUpTo();
            if (configuredUpTo > 0) {
                applier.listener().halted(List.of(), state.roster(), configuredUpTo);
            }
            return;
        }
        Entry poison = search.poison();
        LOG.warn(
                "{} passes over the entry at index {}, as the one at {} says",
                node.settings().logPrefix(),
                poison.getIndex(),
                found.getIndex());
        if (EntryApplication.undone(found) > 0) {
            rewind(poison.getIndex());
        } else { // a member up to commit df2b4c16 takes part, which goes on from the state as it is
            applier.goOnAfter(poison);
        }
    }

    /** Loads a state from before the entry at {@code index}. The applier then applies the log again, without that entry. */
    private void rewind(long index) {
        stages.await(ApplierStage.REWINDING, rewind.findStart(), start -> {
            if (start.getIndex() > 0 && start.getIndex() < index) {
                rewind.begin(start, index);
                applier.load(start);
                return;
            }
            LOG.error(
                    "{} has no snapshot from before index {}, which may have had half its effect here: restart this"
                            + " member, or replace it",
                    node.settings().logPrefix(),
                    index);
            search.giveUp();
            stages.moveTo(ApplierStage.HALTED);
        });
    }

    /** The last entry to apply again after a rewind. */
    long haltedIndex() {
        return search.poison().getIndex();
    }

    /** A leader's snapshot may stand for the {@code UNDO} of an entry that was applied here. */
    void reportUndoneBy(SnapshotMetadata snapshot) {
        long applied = state.index();
        long mayBeApplied = halt == null ? Math.max(applied, lastIndexAtStart) : applied;
        for (long index : snapshot.getGroup().getPassedOverList()) {
            if (index <= mayBeApplied && index > state.runtime().skippedIndex() && !rewind.isWithout(index)) {
                applier.listener().undid(index, index <= applied);
            }
        }
    }
}
