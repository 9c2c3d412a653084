package io.reactorraft.internal.apply;

import io.reactorraft.proto.Entry;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.replicated.Roster;
import java.util.List;
import reactor.core.publisher.Mono;

/** A listener for the progress of the {@link Applier}, which is called on the apply thread. */
public interface ApplyListener {

    /**
     * The committed entries that the core has handed out up to this index are applied.
     *
     * @param changes those that change the configuration, in order
     * @param roster the members that follow from them
     */
    void applied(long lastIndex, List<Entry> changes, Roster roster);

    /** The applier has halted after these changes of the configuration, and no further change stands up to this index. */
    void halted(List<Entry> changes, Roster roster, long index);

    /** The state is about to go back to the latest snapshot. Completes once no snapshot of the present state can become the latest one. */
    Mono<Void> beforeRebuild();

    /** The state loses an entry that was applied here. If that is not certain, it may have been applied before a restart. */
    void undid(long index, boolean isCertain);

    /** A leader's snapshot took the place of the whole state. */
    void restored(SnapshotMetadata snapshot, Roster roster);
}
