package io.reactorraft.internal.apply;

import io.reactorraft.RaftNode;
import io.reactorraft.core.LogView;
import io.reactorraft.internal.apply.ApplierHalt.Write;
import io.reactorraft.internal.check.OtherOutcomeException;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.SnapshotMetadata;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Halts the {@link Applier} in front of an entry, and frees it once the log has every replica pass over that entry ({@link RaftNode#skip}).
 *
 * <p><b>Threads.</b> Apply thread, but for {@link #halt}, {@link #undoCheck} and {@link #undoneBy}.
 */
final class HaltAndSkip {
    private static final Logger LOG = LoggerFactory.getLogger(HaltAndSkip.class);

    private final NodeContext node;
    private final ReplicatedState state;
    private final ApplierStages stages;
    private final Rebuild rebuild;
    private final Steps applier;
    private volatile @Nullable ApplierHalt halt;
    private SkipSearch search = new SkipSearch(Entry.getDefaultInstance(), 0); // of the latest halt
    private volatile ApplierHalt.@Nullable UndoCheck undoCheck;
    private SnapshotMetadata examinedMark = SnapshotMetadata.getDefaultInstance();
    private long lastIndexAtStart;
    private long termAtStart;

    /** The operations of the applier that are needed to skip an entry. */
    interface Steps {
        ApplyListener listener();

        AppliedView view();

        /** Passes over the entry, and goes on from the state as it is. */
        void goOnAfter(Entry poison);
    }

    HaltAndSkip(NodeContext node, ReplicatedState state, ApplierStages stages, Rebuild rebuild, Steps applier) {
        this.node = node;
        this.state = state;
        this.stages = stages;
        this.rebuild = rebuild;
        this.applier = applier;
    }

    /** The loop begins. */
    void begin() {
        LogView log = node.services().log().view(node.groupId());
        lastIndexAtStart = log.lastIndex();
        termAtStart = log.term(lastIndexAtStart);
    }

    /** Where the applier halted; null once it goes on. Any thread. */
    @Nullable
    ApplierHalt halt() {
        return halt;
    }

    ApplierHalt haltAt(Entry entry, Throwable failure, boolean isUnreadable) {
        stages.moveTo(ApplierStage.HALTED); // first: there may be no memory for the rest
        boolean isReplayed = (entry.getIndex() <= lastIndexAtStart && entry.getTerm() <= termAtStart)
                || entry.getIndex() <= applier.view().index();
        Write write = isUnreadable ? Write.UNREADABLE : isReplayed ? Write.REPLAYED : Write.NEW;
        ApplierHalt at = ApplierHalt.at(node.settings().logPrefix(), entry, failure, write);
        halt = at;
        long differingIndex = failure instanceof OtherOutcomeException other ? other.commandIndex() : 0;
        LOG.error("{}", at.message(), differingIndex > 0 ? null : failure); // the stack of a check says nothing
        search = new SkipSearch(entry, differingIndex);
        node.loop().wake(); // the loop's turn tells the proposals and reads that wait there
        examineUndoCheck(at);
        return at;
    }

    /** Null while the applier has not halted, or has yet to find out. Any thread. */
    ApplierHalt.@Nullable UndoCheck undoCheck() {
        ApplierHalt.UndoCheck known = undoCheck;
        return known != null && known.from().equals(halt) ? known : null;
    }

    private void examineUndoCheck(ApplierHalt at) {
        examinedMark = rebuild.mark();
        rebuild.findStart(at.index())
                .filter(start -> at.equals(halt))
                .subscribe(
                        start -> undoCheck = new ApplierHalt.UndoCheck(at, start.obstacle()), node.lifecycle()::fail);
    }

    /** Whether the process before this one had the entry that the {@code UNDO} names, and not the {@code UNDO}. */
    private boolean isNews(Entry undo) {
        return EntryApplication.undone(undo) <= lastIndexAtStart && undo.getIndex() > lastIndexAtStart;
    }

    /** Whether this member had halted at the entry that the {@code UNDO} names. */
    private boolean hadHalted(Entry undo) {
        return EntryApplication.payloadOf(undo)
                .getHaltedList()
                .contains(node.settings().id());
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

    /**
     * Searches the committed entries up to {@code durable} for a skip.
     *
     * @param catchUpIndex a node that is not ready becomes ready at this index
     */
    void search(long durable, long catchUpIndex) {
        ApplierHalt at = halt;
        if (stages.now() != ApplierStage.HALTED || at == null) {
            return;
        }
        if (at.cause() instanceof OtherOutcomeException && search.searchedTo() >= catchUpIndex) {
            node.lifecycle().cannotBecomeReady(at.refusal()); // no skip frees it, and it needs no leader's snapshot
        }
        if (!rebuild.mark().equals(examinedMark)) { // a snapshot was under way
            examineUndoCheck(at);
        }
        long appliedHere = search.appliedHere(state.runtime());
        if (appliedHere > 0) {
            if (!hadHalted(search.poison())) {
                applier.listener().undid(appliedHere, true);
            }
            undo(appliedHere);
        } else if (durable > search.searchedTo()) {
            stages.await(
                    ApplierStage.SEARCHING,
                    CommittedEntries.read(node, search.searchedTo() + 1, durable),
                    this::searched);
        }
    }

    private void searched(List<Entry> entries) {
        stages.moveTo(ApplierStage.HALTED);
        Entry found = search.find(entries, state.runtime());
        if (found == null) {
            warnIfAccepted();
            reportConfiguration();
            return;
        }
        long skipped = EntryApplication.payloadOf(found).getSkippedIndex();
        LOG.warn(
                "{} passes over the entry at index {}, as the one at {} says",
                node.settings().logPrefix(),
                skipped,
                found.getIndex());
        if (EntryApplication.undone(found) > 0) {
            if (isNews(found) && !hadHalted(found)) { // the failure may be new, as an I/O error is
                applier.listener().undid(skipped, false);
            }
            undo(skipped);
        } else { // a SKIP, which releases up to 0.7 could write, continues with the state as it is
            applier.goOnAfter(search.poison());
        }
    }

    /** Takes back the advice to skip, once the log shows that the entry was applied elsewhere. */
    private void warnIfAccepted() {
        ApplierHalt at = halt;
        if (at != null && at.write() == Write.NEW && at.isFreedBy(at.index()) && search.isAccepted()) {
            ApplierHalt accepted = new ApplierHalt(at.name(), at.index(), at.part(), at.cause(), Write.ACCEPTED);
            halt = accepted;
            LOG.error("{}", accepted.message());
            node.loop().wake();
            examineUndoCheck(accepted);
        }
    }

    /** A member that stays halted must still be able to stand for election. */
    private void reportConfiguration() {
        long configuredUpTo = search.configuredUpTo();
        if (configuredUpTo > 0) {
            applier.listener().halted(List.of(), applier.view().roster(), configuredUpTo);
        }
    }

    private void undo(long index) {
        rebuild.without(index, search.poison().getIndex(), obstacle -> {
            LOG.error(
                    "{} cannot undo the entry at index {}, because {}. Restart this member, and replace it if it halts again",
                    node.settings().logPrefix(),
                    index,
                    obstacle);
            search.giveUp();
            reportConfiguration();
        });
    }

    /** See {@link Applier#undoneBy}. Any thread. */
    List<Long> undoneBy(SnapshotMetadata snapshot, long handedOut) {
        AppliedView view = applier.view();
        long mayBeApplied = Math.max(view.index(), halt == null ? Math.max(handedOut, lastIndexAtStart) : 0);
        return snapshot.getGroup().getPassedOverList().stream()
                .filter(index -> index <= mayBeApplied && index > view.skippedIndex() && !rebuild.isWithout(index))
                .toList();
    }
}
