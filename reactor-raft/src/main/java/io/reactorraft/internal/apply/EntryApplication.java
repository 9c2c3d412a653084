package io.reactorraft.internal.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.codec.ExactCodec;
import io.reactorraft.codec.LossyValueException;
import io.reactorraft.internal.check.OutcomeChecks;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.Machine;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.internal.threads.TaskWatchdog;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.EntryType;
import io.reactorraft.proto.PartList;
import io.reactorraft.proto.Payload;
import io.reactorraft.proto.SessionOutcome;
import io.reactorraft.replicated.NewerRulesException;
import io.reactorraft.replicated.RuntimeState;
import io.reactorraft.replicated.SessionTable;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Applies one committed entry to the state, and answers the proposal that waits for it. Apply thread. */
public final class EntryApplication<R> {
    private final Machines<?, ?> machines;
    private final ReplicatedState state;
    private final RuntimeState shared;
    private final AppendedProposals<R> proposals;
    private final OutcomeChecks checks;
    private final TaskWatchdog watchdog;
    private final PayloadReader payloads = new PayloadReader();
    private volatile String part = ""; // that the latest command was for
    private long decodingIndex; // of the command that the codec was given and has not returned; 0: none

    EntryApplication(
            NodeContext node,
            ReplicatedState state,
            AppendedProposals<R> proposals,
            SerialQueue applyThread,
            LongSupplier appliedIndex) {
        this.machines = state.machines();
        this.state = state;
        this.shared = state.runtime();
        this.proposals = proposals;
        this.checks = new OutcomeChecks(node, state);
        this.watchdog = new TaskWatchdog(
                applyThread,
                node.config().slowApply(),
                () -> node.settings().logPrefix() + ": " + machine() + ", after index " + appliedIndex.getAsLong()
                        + ",");
    }

    /** Any thread. */
    public OutcomeChecks checks() {
        return checks;
    }

    /** Whether a state machine blocks the apply thread. Called on the loop. */
    boolean isBlocked(long nowNanos) {
        return watchdog.isBlocked(nowNanos);
    }

    /** Whether the apply thread has work of this node. Any thread. */
    public boolean isBusy() {
        return watchdog.isBusy();
    }

    /** Where the apply thread is now, as a stack trace. Any thread. */
    public String whereabouts() {
        return watchdog.stack();
    }

    /**
     * If this throws, the replica must not go past the entry. The proposer has been told that the outcome is unknown.
     *
     * @param changes gets the entry if it changes the configuration
     * @return whether the proposer has yet to be told: an entry of the runtime's own must show in the {@code AppliedView} first
     */
    boolean apply(Entry entry, List<Entry> changes) throws InvalidProtocolBufferException {
        boolean awaitsAnswer = false;
        switch (entry.getType()) {
            case ENTRY_NORMAL -> awaitsAnswer = !entry.getData().isEmpty() && applyData(entry);
            case ENTRY_CONF_CHANGE, ENTRY_CONF_CHANGE_V2 -> {
                state.tellIfBegunAnew(entry);
                changes.add(entry);
            }
            case UNRECOGNIZED -> throw new NewerRulesException("the entry is of type " + entry.getTypeValue());
        }
        state.applied(entry);
        return awaitsAnswer;
    }

    /** Whether {@link #apply} has failed on this entry in the codec of the commands. */
    boolean couldNotDecode(Entry entry) {
        return decodingIndex == entry.getIndex();
    }

    private boolean applyData(Entry entry) throws InvalidProtocolBufferException {
        try {
            return applyPayload(entry, payloads.read(entry));
        } catch (Throwable failure) {
            proposals.fail(
                    entry,
                    new RaftException.OutcomeUnknown(
                            "it could not be applied here; other members may have applied it", failure));
            throw failure;
        }
    }

    /**
     * Every replica passes over this entry, because the state machine failed on it. It counts as rejected: a retry in
     * its session is told so, and the rest of its stream is not applied.
     */
    void passOver(Entry entry) {
        Payload payload = payloadOf(entry);
        if (isCommand(payload)) {
            countAsRejected(entry, payload);
        }
        state.skipped(entry);
    }

    private void countAsRejected(Entry entry, Payload payload) {
        long session = payload.getSessionId();
        if (session == 0) {
            shared.rejected(entry.getTerm(), entry.getIndex(), payload.getFollowers());
        } else if (use(payload) == SessionTable.Standing.FRESH) {
            String reason = "the state machine failed on it, and the group has passed over it";
            shared.sessions()
                    .keep(session, outcome(entry, payload).setRejected(reason).build());
        }
    }

    static boolean isCommand(Entry entry) {
        return entry.getType() == EntryType.ENTRY_NORMAL && !entry.getData().isEmpty() && isCommand(payloadOf(entry));
    }

    /** Whether this is a command for a state machine, and no entry of the runtime's own. */
    public static boolean isCommand(Payload payload) {
        return payload.getKind() == Payload.Kind.COMMAND || payload.getKind() == Payload.Kind.PART_COMMAND;
    }

    /** The state machine that got the latest command. Any thread. */
    private String machine() {
        String name = part;
        return name.isEmpty() ? "the state machine" : "the state machine of the part '" + name + "'";
    }

    /** Reads the payload of an entry that has data. */
    public static Payload read(Entry entry) throws InvalidProtocolBufferException {
        CodedInputStream in = entry.getData().newCodedInput();
        in.enableAliasing(true); // the command is a view of the entry, not a copy
        return Payload.parser().parseFrom(in);
    }

    /** The same for any entry. A change of the configuration, or an entry that cannot be read, has the empty payload. */
    public static Payload payloadOf(Entry entry) {
        try {
            return entry.getType() == EntryType.ENTRY_NORMAL ? read(entry) : Payload.getDefaultInstance();
        } catch (InvalidProtocolBufferException garbled) {
            return Payload.getDefaultInstance();
        }
    }

    /** Whether this entry has every replica pass over the one at {@code index}. */
    static boolean frees(Entry entry, long index) {
        return skippedBy(entry, Payload.Kind.SKIP) == index || undone(entry) == index;
    }

    /** The entry that is to have no effect, as this one says; 0: it says no such thing. */
    static long undone(Entry entry) {
        return skippedBy(entry, Payload.Kind.UNDO);
    }

    private static long skippedBy(Entry entry, Payload.Kind kind) {
        Payload payload = payloadOf(entry);
        return payload.getKind() == kind ? payload.getSkippedIndex() : 0;
    }

    private boolean applyPayload(Entry entry, Payload payload) throws InvalidProtocolBufferException {
        long before = shared.timeMillis();
        shared.entered(payload);
        if (payload.getTermMark() != 0) {
            state.effects().led(payload.getTermMark());
        }
        state.requireKnown(shared.rulesVersion());
        if (shared.timeMillis() < before) {
            state.timeSetBack(Instant.ofEpochMilli(shared.timeMillis()));
        }
        long index = entry.getIndex();
        if (shared.followsRejected(entry.getTerm(), index)) {
            proposals.fail(
                    entry, new RaftException.Rejected("not applied: an earlier command of its stream was rejected"));
            return false;
        }
        switch (payload.getKind()) {
            case COMMAND, PART_COMMAND -> {
                if (payload.getSessionId() == 0) {
                    applyCommand(entry, payload);
                } else {
                    applyOnce(entry, payload);
                }
                return false;
            }
            case TARGET -> {
                state.aimAt(payload.getBody());
                return true;
            }
            case PARTS -> state.beginParts(PartList.parseFrom(payload.getBody()).getPartsList());
            default -> {}
        }
        if (payload.hasCheck()) {
            checks.apply(payload.getCheck(), index);
        }
        RaftException refused = shared.apply(payload, index);
        if (payload.getSkippedIndex() > 0 && payload.getSkippedIndex() < index) {
            state.effects().skipped(payload.getSkippedIndex(), index);
        }
        if (refused != null) {
            proposals.fail(entry, refused);
        }
        return refused == null;
    }

    private void applyCommand(Entry entry, Payload payload) {
        try {
            answer(entry, payload, toMachine(entry, payload), null);
        } catch (RaftException.Rejected rejected) {
            shared.rejected(entry.getTerm(), entry.getIndex(), payload.getFollowers());
            proposals.fail(entry, rejected);
        }
    }

    /**
     * With an exact codec, a proposer on the leader gets a decoded copy, as one on a follower does. So a group of one member already shows
     * a result that cannot travel.
     *
     * @param encoded the result, if a session has encoded it already
     */
    private void answer(Entry entry, Payload payload, @Nullable R result, @Nullable ByteString encoded) {
        Machine<?, R> machine = machines.of(payload);
        ExactCodec<R> codec = machine.exactResults();
        if (result == null || codec == null || !proposals.isAwaitedHere(entry)) {
            proposals.applied(entry, result);
            return;
        }
        R copy;
        try {
            machines.calls().check();
            copy = encoded == null ? codec.copy(result) : codec.decodeResult(encoded.asReadOnlyByteBuffer());
        } catch (RuntimeException | VirtualMachineError unwritable) { // no reason to halt: the state has the command
            proposals.fail(
                    entry,
                    new RaftException.OutcomeUnknown(
                            "applied at index " + entry.getIndex() + ", but its result could not be encoded: "
                                    + unwritable,
                            unwritable));
            return;
        }
        proposals.applied(entry, copy);
    }

    private R toMachine(Entry entry, Payload payload) {
        String name = payload.getPart();
        if (!name.equals(part)) {
            part = name;
        }
        int version = state.commandComes(name);
        checks.commandComes(name, entry.getTerm(), entry.getIndex());
        R result = apply(machines.of(payload), entry, payload, version);
        state.effects().applied(name, entry.getIndex(), payload.getTimeMillis(), shared.timeMillis(), version);
        return result;
    }

    private <T> R apply(Machine<T, R> machine, Entry entry, Payload payload, int version) {
        decodingIndex = entry.getIndex();
        T command = machine.commands().decode(payloads.command(entry, payload));
        decodingIndex = 0;
        machines.calls().check(); // the codec may have hung until after the stop
        Instant time = Instant.ofEpochMilli(shared.timeMillis());
        return machine.state().apply(new Committed<>(entry.getTerm(), entry.getIndex(), time, version, command));
    }

    /** Applies a command of a session, unless it was applied before: then its retry gets the same answer. */
    private void applyOnce(Entry entry, Payload payload) {
        long session = payload.getSessionId();
        long sequence = payload.getSequence();
        switch (use(payload)) {
            case EXPIRED ->
                proposals.fail(
                        entry,
                        RaftException.Rejected.expired("session " + session
                                + " was closed, expired, or no longer knows command " + sequence
                                + ": open another one"));
            case KNOWN ->
                answerAgain(
                        entry, payload, Objects.requireNonNull(shared.sessions().outcome(session, sequence)));
            case FRESH -> {
                SessionOutcome.Builder outcome = outcome(entry, payload);
                try {
                    R result = toMachine(entry, payload);
                    boolean isLost = result != null && !keep(result, outcome, payload);
                    shared.sessions().keep(session, outcome.build());
                    if (isLost) {
                        shared.sessions().loseResult(session, sequence);
                    }
                    answer(entry, payload, result, outcome.hasResult() ? outcome.getResult() : null);
                } catch (RaftException.Rejected rejected) {
                    outcome.setRejected(String.valueOf(rejected.getMessage()));
                    shared.sessions().keep(session, outcome.build());
                    proposals.fail(entry, rejected);
                }
            }
        }
    }

    /** Returns false if the result cannot be encoded. The state has the command anyway, and a retry must not apply it again. */
    private boolean keep(R result, SessionOutcome.Builder outcome, Payload payload) {
        try {
            outcome.setResult(
                    ByteString.copyFrom(machines.<R>of(payload).results().encode(result)));
            return true;
        } catch (LossyValueException lossy) { // 0.7 encoded such a result, so none of its replicas halts here
            return false;
        } catch (RuntimeException unwritable) {
            if (!payload.getStands()) { // releases up to 0.7 could write such an entry, and their replicas halt here
                throw unwritable;
            }
            return false;
        }
    }

    /** Gives a retry the answer of the first try, with the index of the entry that was applied. */
    private void answerAgain(Entry entry, Payload payload, SessionOutcome known) {
        if (!proposals.isAwaited(entry)) {
            return;
        }
        if (shared.sessions().isResultLost(payload.getSessionId(), known.getSequence())) {
            proposals.fail(
                    entry,
                    new RaftException.OutcomeUnknown("the command was applied at index " + known.getIndex()
                            + ", but its result could not be encoded. The error of the first try names the cause"));
            return;
        }
        switch (known.getOutcomeCase()) {
            case RESULT -> {
                R result;
                try {
                    result = machines.<R>of(payload)
                            .results()
                            .decodeResult(known.getResult().asReadOnlyByteBuffer());
                } catch (RuntimeException unreadable) { // no reason to halt: the state has the command
                    proposals.fail(
                            entry,
                            new RaftException.OutcomeUnknown(
                                    "the command was applied at index " + known.getIndex()
                                            + ", but its result cannot be read",
                                    unreadable));
                    return;
                }
                proposals.applied(entry, known.getTerm(), known.getIndex(), result);
            }
            case REJECTED -> proposals.fail(entry, new RaftException.Rejected(known.getRejected()));
            case OUTCOME_NOT_SET -> proposals.applied(entry, known.getTerm(), known.getIndex(), null);
        }
    }

    private SessionTable.Standing use(Payload payload) {
        return shared.sessions()
                .use(payload.getSessionId(), payload.getSequence(), payload.getSettled(), shared.timeMillis());
    }

    private static SessionOutcome.Builder outcome(Entry entry, Payload payload) {
        return SessionOutcome.newBuilder()
                .setSequence(payload.getSequence())
                .setTerm(entry.getTerm())
                .setIndex(entry.getIndex());
    }
}
