package io.reactorraft.internal.apply;

import io.reactorraft.core.ApplyBatch;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.proto.Entry;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Mono;

/** Committed entries that the {@link Applier} was given, and how many of them are applied. Apply thread. */
final class ApplierJob {
    final ApplyBatch work;

    /** Whether they were applied before, and the core has heard of it. */
    final boolean isRepeated;

    /** Whether the applier halts again after them. */
    final boolean staysHalted;

    /** Those that change the configuration. */
    final List<Entry> changes = new ArrayList<>();

    private List<Entry> entries;
    private int next;

    ApplierJob(ApplyBatch work) {
        this(work, false, false);
    }

    private ApplierJob(ApplyBatch work, boolean isRepeated, boolean staysHalted) {
        this.staysHalted = staysHalted;
        this.work = work;
        this.isRepeated = isRepeated;
        this.entries = work.entries();
    }

    /** The entries that a rebuild reads from the log, and applies again. There may be none. */
    static ApplierJob again(Rebuild.Run run) {
        return new ApplierJob(
                new ApplyBatch(run.start().getIndex() + 1, run.last(), List.of()), true, run.staysHalted());
    }

    boolean hasNext() {
        return next < entries.size();
    }

    Entry next() {
        return entries.get(next++);
    }

    /** Whether more of its entries have to be read from the log. */
    boolean readsOn(long appliedIndex) {
        return work.entries().isEmpty() && appliedIndex < work.last();
    }

    /** The next entries, as the log has them. */
    void goOnWith(List<Entry> read) {
        entries = read;
        next = 0;
    }

    /** Reads the next of its entries from the log. */
    Mono<List<Entry>> readAfter(long applied, NodeContext node) {
        return CommittedEntries.read(node, Math.max(work.first(), applied + 1), work.last());
    }
}
