package io.reactorraft.simulation;

import io.reactorraft.core.RawNode;
import io.reactorraft.core.ScriptedCore;
import io.reactorraft.core.StepOutcome;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import java.util.Optional;

/** A node of a script's cluster: a core, its disk and state machine, and its end of the network. Not for several threads. */
final class ScriptedNode {
    private final String id;
    private final RawNode raw;
    private final ScriptedLog log;
    private final Network network;
    private final Output output;
    private final StorageThreads threads;
    private final Output.Step nextBatch;

    ScriptedNode(String id, NodeOptions options, EntrySizes sizes, Network network, Output output)
            throws CommandException {
        this.id = id;
        this.network = network;
        this.output = output;
        log = options.newLog(sizes);
        raw = options.newCore(id, log, sizes);
        ScriptedStorage storage = new ScriptedStorage(raw, log, sizes);
        threads = new StorageThreads(id, raw, storage, network, output);
        nextBatch = options.hasStorageThreads()
                ? threads::takeBatch
                : new PlainMode(raw, storage, network, output)::takeBatch;
    }

    String id() {
        return id;
    }

    RawNode raw() {
        return raw;
    }

    ScriptedLog log() {
        return log;
    }

    boolean hasWork(Phase phase) {
        return switch (phase) {
            case READY -> raw.hasReady();
            case MESSAGES -> network.hasParcelsFor(id);
            case APPEND, APPLY -> threads.hasWork(phase);
        };
    }

    /** Takes one batch, receives all that waits, or does the oldest job of a storage thread. */
    void workOnce(Phase phase) throws CommandException {
        switch (phase) {
            case READY -> nextBatch.run();
            case MESSAGES -> network.take(id, any -> true).forEach(this::receive);
            case APPEND, APPLY -> threads.workOnce(phase);
        }
    }

    /** As {@link #workOnce}, but a storage thread does all its jobs. */
    void takeTurn(Phase phase) throws CommandException {
        do {
            workOnce(phase);
        } while (threads.hasWork(phase));
    }

    /** The message that the core would send to a follower that needs the newest snapshot. The core knows nothing of this one. */
    Parcel offerSnapshotTo(String follower) {
        Message offer = ScriptedCore.draft(raw, MessageType.MSG_SNAPSHOT, follower)
                .setSnapshot(log.newestSnapshot())
                .build();
        output.print(MessagePrinter.print(offer));
        return Parcel.of(offer);
    }

    void receive(Parcel parcel) {
        output.print(MessagePrinter.print(parcel.shown()));
        wording(parcel.arrival().apply(raw)).ifPresent(output::print);
    }

    /** The scripts expect these texts to the letter. They have no message that is refused for another reason than its sender. */
    static Optional<String> wording(StepOutcome outcome) {
        return switch (outcome) {
            case TAKEN -> Optional.empty();
            case PROPOSAL_DROPPED -> Optional.of("raft proposal dropped");
            case REFUSED -> Optional.of("raft: cannot step as peer not found");
        };
    }
}
