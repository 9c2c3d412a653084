package io.reactorraft.simulation;

import io.reactorraft.core.CoreConfig;
import io.reactorraft.core.RawNode;
import io.reactorraft.core.ReferenceOptions;
import io.reactorraft.core.ScriptedCore;
import io.reactorraft.proto.ConfState;
import io.reactorraft.proto.SnapshotMetadata;

/**
 * The options of {@code add-nodes}. Nodes of one command are alike: election tick 3, heartbeat tick 1, and no limit
 * that the script does not set.
 *
 * @param directive the command they came with
 * @param start the snapshot that the nodes begin with; the default instance: none
 * @param applied the index up to which they have applied
 */
record NodeOptions(Directive directive, SnapshotMetadata start, long applied, boolean hasStorageThreads) {

    static final int ELECTION_TICKS = 3;
    static final int HEARTBEAT_TICKS = 1;

    static NodeOptions of(Directive directive) throws CommandException {
        long index = Ids.number(directive.value("index").orElse("0"));
        ConfState members = ConfState.newBuilder()
                .addAllVoters(Ids.parseAll(directive.values("voters")))
                .addAllLearners(Ids.parseAll(directive.values("learners")))
                .build();
        SnapshotMetadata start = SnapshotMetadata.getDefaultInstance();
        if (index > 1) {
            start = start.toBuilder()
                    .setIndex(index)
                    .setTerm(1)
                    .setConfState(members)
                    .build();
        } else if (index > 0
                || directive.value("content").isPresent()
                || !members.equals(ConfState.getDefaultInstance())) {
            throw new CommandException("nodes that begin with members or content need an index of 2 or more");
        }
        return new NodeOptions(directive, start, index, directive.flag("async-storage-writes"));
    }

    private CoreConfig.Builder config(String id) throws CommandException {
        return CoreConfig.builder(id)
                .seed(Long.parseLong(id))
                .electionTicks(ELECTION_TICKS)
                .heartbeatTicks(HEARTBEAT_TICKS)
                .maxAppendBytes(CoreConfig.NO_LIMIT)
                .maxCommittedBytes(Ids.number(
                        directive.value("max-committed-size-per-ready").orElse("0")))
                .maxInflightMessages(
                        Ids.smallNumber(directive.value("inflight").orElse(Integer.toString(Integer.MAX_VALUE))))
                .maxInflightBytes(0)
                .preVote(directive.flag("prevote"))
                .checkQuorum(directive.flag("checkquorum"));
    }

    private ReferenceOptions referenceOptions() throws CommandException {
        boolean trustsLease = trustsLease(directive);
        if (trustsLease && !directive.flag("checkquorum")) {
            throw new CommandException("invalid options: lease reads need check-quorum");
        }
        return new ReferenceOptions(
                !directive.flag("disable-conf-change-validation"), directive.flag("step-down-on-removal"), trustsLease);
    }

    private static boolean trustsLease(Directive directive) throws CommandException {
        String mode = directive.value("read-only").orElse("safe");
        return switch (mode) {
            case "safe" -> false;
            case "lease-based" -> true;
            default -> throw new CommandException("read-only is safe or lease-based, not " + mode);
        };
    }

    ScriptedLog newLog(EntrySizes sizes) {
        ScriptedLog log = new ScriptedLog(sizes);
        log.install(start);
        log.newestSnapshot(start);
        return log;
    }

    RawNode newCore(String id, ScriptedLog log, EntrySizes sizes) throws CommandException {
        try {
            CoreConfig config = config(id).build();
            referenceOptions().setFor(config);
            return ScriptedCore.node(config, log, sizes::of, start.getConfState(), applied);
        } catch (IllegalArgumentException e) {
            throw new CommandException("invalid options: " + e.getMessage());
        }
    }
}
