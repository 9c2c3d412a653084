package io.reactorraft.core;

import io.reactorraft.proto.Entry;
import java.util.List;
import java.util.Objects;

/** Collects the core's pending work into one {@link Ready}. */
final class ReadyBuilder {

    /** Committed entries that are not in memory go to the applier in ranges of at most so many. */
    static final int MAX_RANGE_ENTRIES = 4096;

    private final RaftCore core;
    private final WriteQueue writes;
    private final RaftLog log;
    private final Applying applying;
    private final Outbox outbox;
    private SoftState toldState;

    ReadyBuilder(RaftCore core, WriteQueue writes) {
        this.core = core;
        this.writes = writes;
        this.log = core.context.log();
        this.applying = log.applying();
        this.outbox = core.context.outbox();
        this.toldState = softState();
    }

    SoftState softState() {
        return new SoftState(core.role().leaderId(), core.role().name());
    }

    boolean isReady() {
        return outbox.hasFreeOutput()
                || writes.hasNext()
                || hasCommitted()
                || hasNewSoftState()
                || (core.role() instanceof Leader leader && leader.replication.hasLogReads());
    }

    Ready take() {
        SoftState changed = hasNewSoftState() ? softState() : null;
        toldState = Objects.requireNonNullElse(changed, toldState);
        return new Ready(
                changed,
                outbox.takeFreeMessages(),
                writes.take(),
                hasCommitted() ? takeCommitted() : null,
                outbox.takeReadStates(),
                core.role() instanceof Leader leader ? leader.replication.takeLogReads() : List.of());
    }

    private boolean hasNewSoftState() {
        return toldState.role() != core.role().name()
                || !toldState.leaderId().equals(core.role().leaderId());
    }

    /** Entries wait for a pending snapshot, since the state machine has to begin with that snapshot. */
    private boolean hasCommitted() {
        return applying.handedOut() < log.durableCommit() && !applying.isPaused() && !log.hasPendingSnapshot();
    }

    private ApplyBatch takeCommitted() {
        long first = applying.handedOut() + 1;
        long available = log.durableCommit();
        if (first < log.firstIndex()) {
            throw new BrokenInvariantException(
                    "entry " + first + " is compacted and was never applied; the log begins at " + log.firstIndex());
        }
        List<Entry> entries = log.slice(first, available + 1, applying.budget());
        if (entries == null) {
            applying.handOutRange(Math.min(available, first + MAX_RANGE_ENTRIES - 1));
            return new ApplyBatch(first, applying.handedOut(), List.of());
        }
        long last = first + entries.size() - 1;
        applying.handOut(last, log.sizeOf(entries), last < available);
        return new ApplyBatch(first, last, entries);
    }
}
