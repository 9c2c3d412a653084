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

    /** Those that change the configuration. */
    final List<Entry> changes = new ArrayList<>();

    private List<Entry> entries;
    private int next;

    ApplierJob(ApplyBatch work, boolean isRepeated) {
        this.work = work;
        this.isRepeated = isRepeated;
        this.entries = work.entries();
    }

    /** The entries from {@code first} to {@code last}, which are to be read from the log and applied again. */
    static ApplierJob again(long first, long last) {
        return new ApplierJob(new ApplyBatch(first, last, List.of()), true);
    }

    boolean hasNext() {
        return next < entries.size();
    }

    Entry peek() {
        return entries.get(next);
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
