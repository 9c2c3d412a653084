package io.reactorraft.internal.check;

import com.google.protobuf.ByteString;
import io.reactorraft.Alarm;
import io.reactorraft.core.LogView;
import io.reactorraft.internal.context.NodeContext;
import io.reactorraft.internal.state.AppliedView;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.proto.Check;
import io.reactorraft.replicated.Effects;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the checks in the log with this member's decisions, and makes the next check for a leader.
 *
 * <p><b>Threads.</b> Apply thread, but for {@link #begin}, {@link #hasNext}, {@link #next} and {@link #alarms}.
 */
public final class OutcomeChecks {
    private static final Logger LOG = LoggerFactory.getLogger(OutcomeChecks.class);

    /** The entries that one check covers, which take 4 KiB. */
    public static final int MAX_CHECKED_ENTRIES = 32_768;

    private final NodeContext node;
    private final ReplicatedState state;
    private final StateHashes hashes;
    private final boolean isElectionOnly;
    private long lastIndexAtStart;
    private long termAtStart;
    private boolean isReplaying = true;
    private boolean skipsHashes;
    private long doubtfulUpTo;

    /** The record that the latest command went into. A snapshot brings another record. */
    private @Nullable Effects effects;

    /** The entries up to here are checked, or were not decided by this process as they came. */
    private volatile long settledUpTo;

    private volatile long lastCommand;

    private long comparedChecks;

    /** How many checks and hashes a member has compared with its own. A test that sees no difference proves nothing without any. */
    public record Compared(long checks, long hashes) {}

    public OutcomeChecks(NodeContext node, ReplicatedState state) {
        this.node = node;
        this.state = state;
        this.hashes = new StateHashes(node, state);
        this.isElectionOnly = state.machines().program().isElectionOnly();
    }

    /** Comes before the first entry. {@code isStateKnown} is false if the log is applied to whatever a state machine held. */
    public void begin(boolean isStateKnown) {
        LogView log = node.services().log().view(node.groupId());
        lastIndexAtStart = log.lastIndex();
        termAtStart = log.term(lastIndexAtStart);
        doubtfulUpTo = isStateKnown ? 0 : lastIndexAtStart;
    }

    /** For a replay without a member. A hash costs much, and its alarm would reach nobody. */
    public void skipHashes() {
        skipsHashes = true;
    }

    /** The state machine of this part is about to decide the command of this entry. */
    @SuppressWarnings("ReferenceEquality")
    public void commandComes(String part, long term, long index) {
        Effects present = state.effects();
        if (present != effects) {
            effects = present;
            present.doubt(doubtfulUpTo);
            present.checkedUpTo(0);
            settle(index - 1);
        }
        if (isReplaying) { // a later leader may have replaced the end of the log
            isReplaying = index <= lastIndexAtStart && term <= termAtStart;
            settle(isReplaying ? index : index - 1);
        }
        if (isElectionOnly && part.isEmpty()) {
            present.doubt(index);
        }
        lastCommand = index;
    }

    private void settle(long index) {
        settledUpTo = Math.max(settledUpTo, index);
    }

    /**
     * Applies the check at this index.
     *
     * @throws OtherOutcomeException if this member has decided otherwise, and is to halt
     */
    public void apply(Check check, long index) {
        if (check.getSkippedIndex() == state.runtime().skippedIndex()
                && state.effects().undoneAt(check.getLast()) == 0) {
            compare(check);
        }
        settle(check.getLast());
        state.effects().checkedUpTo(check.getLast() > 0 ? check.getLast() : settledUpTo);
        if (!skipsHashes) {
            hashes.apply(check, index, Math.max(doubtfulUpTo, state.effects().doubtfulUpTo()));
        }
    }

    private void compare(Check check) {
        Effects.Accepted own = state.effects().accepted(check.getAfter(), check.getLast(), Integer.MAX_VALUE);
        if (own.after() >= check.getLast()) {
            return;
        }
        comparedChecks++;
        BitSet differing = BitSet.valueOf(check.getAccepted().asReadOnlyByteBuffer())
                .get(
                        Math.toIntExact(own.after() - check.getAfter()),
                        Math.toIntExact(check.getLast() - check.getAfter()));
        differing.xor(own.bits());
        int first = differing.nextSetBit(0);
        if (first >= 0) {
            differs(check.getLeaderId(), own.after() + 1 + first, own.bits().get(first));
        }
    }

    private void differs(String leader, long index, boolean isAcceptedHere) {
        boolean isOwn = leader.equals(node.settings().id());
        String what = "the leader " + leader + (isAcceptedHere ? " rejected" : " accepted") + " the command at index "
                + index + ", and " + (isOwn ? "the same member has now " : "this member ")
                + (isAcceptedHere ? "accepted" : "rejected") + " it. "
                + (index < state.termStart()
                        ? "An earlier leader appended that command, and what its caller was told is not recorded. "
                        : "")
                + wayOut(leader);
        boolean isNews = difference(state.effects()) == null;
        if (isNews) {
            state.effects().differs(new Effects.Difference(node.settings().id(), what));
        }
        if (node.config().haltOnOtherOutcome()) {
            throw new OtherOutcomeException(
                    index,
                    what + ". As a last resort, set halt-on-other-outcome to false: the member then serves from its"
                            + " differing state");
        }
        if (isNews) {
            LOG.error(
                    "{} continues with a differing state, because halt-on-other-outcome is false: {}",
                    node.settings().logPrefix(),
                    what);
        }
    }

    /** What this member has found. Another member's finding is not inherited with its snapshot, or no replacement could end it. */
    private @Nullable String difference(Effects ofState) {
        Effects.Difference found = ofState.difference();
        return found != null && found.memberId().equals(node.settings().id()) ? found.message() : null;
    }

    private String wayOut(String leader) {
        return node.settings().policy().cureForOtherCode(leader)
                + ". If it already runs that code, then a snapshot has not brought back the whole state, or"
                + " apply() is not deterministic. Fix that first, or a new member will differ in the same way";
    }

    /** Whether this member has something to say as the leader. A member that differs would halt those that are right. Any thread. */
    public boolean hasNext(AppliedView view) {
        return difference(view.effects()) == null && (hasUnchecked(view) || hashes.hasWork(view, lastCommand));
    }

    private boolean hasUnchecked(AppliedView view) {
        return Math.max(settledUpTo, view.effects().doubtfulUpTo()) < Math.min(lastCommand, view.index());
    }

    /** The check that this member appends as the leader. Any thread. */
    public Check next(AppliedView view) {
        Check.Builder check =
                Check.newBuilder().setLeaderId(node.settings().id()).setSkippedIndex(view.skippedIndex());
        if (hasUnchecked(view)) {
            Effects.Accepted own = view.effects().accepted(settledUpTo, view.index(), MAX_CHECKED_ENTRIES);
            check.setAfter(own.after())
                    .setLast(own.last())
                    .setAccepted(ByteString.copyFrom(own.bits().toByteArray()));
        }
        hashes.addTo(check, view, lastCommand);
        return check.build();
    }

    public Compared compared() {
        return new Compared(comparedChecks, hashes.compared());
    }

    /** Any thread. */
    public List<Alarm> alarms(AppliedView view) {
        String difference = difference(view.effects());
        Alarm ofOutcome = difference == null ? null : new Alarm(Alarm.Kind.OUTCOME_DIFFERS, difference);
        Alarm ofHash = hashes.alarm();
        return ofOutcome == null && ofHash == null
                ? List.of()
                : Stream.concat(Stream.ofNullable(ofOutcome), Stream.ofNullable(ofHash))
                        .toList();
    }
}
