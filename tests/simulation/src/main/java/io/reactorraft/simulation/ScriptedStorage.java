package io.reactorraft.simulation;

import io.reactorraft.core.ApplyBatch;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.ScriptedCore;
import io.reactorraft.core.Write;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.SnapshotMetadata;

/** The disk and the state machine of a script's node. No script restarts a node or looks at its state, so only the log is kept. */
record ScriptedStorage(RawNode core, ScriptedLog log, EntrySizes sizes) {

    /** The core has handed out this write, which is not carried out yet. */
    void expect(Write write) {
        sizes.sawAppended(write.entries());
    }

    void carryOut(Write write) throws CommandException {
        SnapshotMetadata snapshot = write.snapshot();
        if (snapshot != null) {
            log.install(snapshot);
        }
        log.append(write.entries());
    }

    /** The log offers followers a snapshot of the last applied entry. */
    void carryOut(ApplyBatch committed) {
        SnapshotMetadata.Builder newest = log.newestSnapshot().toBuilder();
        for (Entry entry : committed.entries()) {
            newest.setIndex(entry.getIndex()).setTerm(entry.getTerm());
            ScriptedCore.changeIn(entry)
                    .ifPresent(change -> newest.setConfState(core.applyConfChange(entry.getIndex(), change)));
        }
        log.newestSnapshot(newest.build());
    }
}
