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
import io.reactorraft.spi.LogStore;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * Halts the {@link Applier} in front of an entry, and frees it once the log has every replica pass over that entry ({@link RaftNode#skip}).
 *
 * <p><b>Threads.</b> Apply thread, but for {@link #halt}, {@link #wayBack} and {@link #undoneBy}.
 */
final class Skipping {
    private static final Logger LOG = LoggerFactory.getLogger(Skipping.class);

    private final NodeContext node;
    private final ReplicatedState state;
    private final ApplierStages stages;
    private final Rewind rewind;
    private final Steps applier;
    private volatile @Nullable ApplierHalt halt;
    private SkipSearch search = new SkipSearch(Entry.getDefaultInstance(), 0); // of the latest halt
    private volatile ApplierHalt.@Nullable WayBack wayBack;
    private SnapshotMetadata examinedMark = SnapshotMetadata.getDefaultInstance();
    private long lastIndexAtStart;
    private long termAtStart;
    private long lookedAheadTo;

    /** The operations of the applier that are needed to skip an entry. */
    interface Steps {
        ApplyListener listener();

        AppliedView view();

        /** Loads the snapshot from which entries are applied again. */
        void load(SnapshotMetadata snapshot);

        /** Passes over the entry, and goes on from the state as it is. */
        void goOnAfter(Entry poison);

        void goOn();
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
        examineWayBack(at);
        return at;
    }

    /** Null while the applier has not halted, or has yet to find out. Any thread. */
    ApplierHalt.@Nullable WayBack wayBack() {
        ApplierHalt.WayBack known = wayBack;
        return known != null && known.from().equals(halt) ? known : null;
    }

    private void examineWayBack(ApplierHalt at) {
        examinedMark = rewind.mark();
        rewind.findStart(at.index())
                .filter(start -> at.equals(halt))
                .subscribe(start -> wayBack = new ApplierHalt.WayBack(at, start.obstacle()), node.lifecycle()::fail);
    }

    /**
     * A member without a state to go back to must not try an entry that is undone already. So it first searches the committed entries after
     * {@code next}, and then goes on. Returns whether it does so now.
     *
     * @param handedOut an entry that is known to be committed, although the commit index on the disk may lag
     */
    boolean looksAhead(long next, long handedOut) {
        if (rewind.failure() == null) {
            return false;
        }
        LogStore log = node.services().log();
        long from = Math.max(next, lookedAheadTo) + 1;
        long last = Math.min(
                Math.max(log.hardState(node.groupId()).getCommit(), handedOut),
                log.view(node.groupId()).lastIndex());
        if (from > last) {
            return false;
        }
        stages.await(ApplierStage.READING, CommittedEntries.read(node, from, last), entries -> {
            lookedAheadTo =
                    entries.isEmpty() ? last : entries.get(entries.size() - 1).getIndex();
            entries.forEach(this::leaveOutWhatIsUndoneBy);
            applier.goOn();
        });
        return true;
    }

    /** An entry that this member may have acknowledged before its restart is tried again, so that the alarm for it is not missed. */
    private void leaveOutWhatIsUndoneBy(Entry entry) {
        long undone = EntryApplication.undone(entry);
        if (undone > state.index() && (!isNews(entry) || hadHalted(entry))) {
            if (undone <= lastIndexAtStart && !hadHalted(entry) && !rewind.isWithout(undone)) {
                applier.listener().undid(undone, false); // the process before may have ended before it came to the UNDO
            }
            rewind.leaveOut(undone);
        }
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
        if (!rewind.mark().equals(examinedMark)) { // a snapshot was under way
            examineWayBack(at);
        }
        long appliedHere = search.appliedHere(state.runtime());
        if (appliedHere > 0) {
            if (!hadHalted(search.poison())) {
                applier.listener().undid(appliedHere, true);
            }
            rewind(appliedHere);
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
            rewind(skipped);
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
            examineWayBack(accepted);
        }
    }

    /** A member that stays halted must still be able to stand for election. */
    private void reportConfiguration() {
        long configuredUpTo = search.configuredUpTo();
        if (configuredUpTo > 0) {
            applier.listener().halted(List.of(), applier.view().roster(), configuredUpTo);
        }
    }

    /** Loads a state from before the entry at {@code index}. The applier then applies the log again, without that entry. */
    private void rewind(long index) {
        Mono<Rewind.Start> found = applier.listener().beforeRewind().then(Mono.defer(() -> rewind.findStart(index)));
        stages.await(ApplierStage.REWINDING, found, start -> {
            SnapshotMetadata snapshot = start.snapshot();
            if (snapshot != null) {
                rewind.leaveOut(index);
                rewind.beginWith(snapshot);
                applier.load(snapshot);
                return;
            }
            LOG.error(
                    "{} cannot undo the entry at index {}, because {}. Restart this member, and replace it if it halts again",
                    node.settings().logPrefix(),
                    index,
                    start.obstacle());
            search.giveUp();
            stages.moveTo(ApplierStage.HALTED);
            reportConfiguration();
        });
    }

    /** The last entry to apply again after a rewind. */
    long haltedIndex() {
        return search.poison().getIndex();
    }

    /** See {@link Applier#undoneBy}. Any thread. */
    List<Long> undoneBy(SnapshotMetadata snapshot, long handedOut) {
        AppliedView view = applier.view();
        long mayBeApplied = Math.max(view.index(), halt == null ? Math.max(handedOut, lastIndexAtStart) : 0);
        return snapshot.getGroup().getPassedOverList().stream()
                .filter(index -> index <= mayBeApplied && index > view.skippedIndex() && !rewind.isWithout(index))
                .toList();
    }
}
