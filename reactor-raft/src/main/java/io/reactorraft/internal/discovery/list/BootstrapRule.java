package io.reactorraft.internal.discovery.list;

import io.reactorraft.internal.discovery.Answer;
import io.reactorraft.internal.discovery.InstanceList;
import io.reactorraft.proto.SearchNote;
import io.reactorraft.proto.SearchRank;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this instance may bootstrap a group. If the list names every running instance, these rules ensure
 * that two groups never run at once:
 *
 * <ol>
 *   <li>An instance answers "I search" only after it has been without a group for the settle time. By then every list
 *       names it. Otherwise two instances with old lists could each take themselves for the only instance.
 *   <li>An instance bootstraps only if the list names it, all other instances answer "I search" soon after the look-up,
 *       and it has the best rank.
 *   <li>A question from a searching instance with a better rank cancels this instance's current round. Unless the
 *       list has dropped that instance, this instance does not bootstrap for the settle time.
 * </ol>
 *
 * <p>Each membership has its own object, which {@link JoinOrBootstrap} consults in each round. The class does no I/O and
 * reads no clock. See also {@code server/docs/internals/discovery.md}.
 *
 * <p><b>Threads.</b> The control queue, so that no answer is given between the last check and the decision.
 * {@link #hasSettled} may be called on any thread.
 */
final class BootstrapRule {

    /**
     * Orders ranks so that the better founder is greater. An instance that is not barred wins first. Then the newest
     * state wins, so that the fewest writes are lost. The lowest id breaks a tie.
     */
    static final Comparator<SearchRank> BY_MERIT = Comparator.comparing((SearchRank rank) -> !rank.getBarred())
            .thenComparingLong(SearchRank::getFirstTerm)
            .thenComparingLong(SearchRank::getIndex)
            .thenComparing(SearchRank::getId, Comparator.reverseOrder());

    private final long settledNanos;
    private final Duration settle;
    private final long maxRoundNanos;
    private long roundStartNanos;

    /** The time of the latest question from a better instance that could bootstrap a group, or null if there was none. */
    private @Nullable Long yieldedNanos;

    /** Whether this instance was searching when the round began, and no better instance has asked it since. */
    private boolean isRoundValid;

    /** Makes the rule for a membership whose settle time ends at {@code settledNanos}. */
    BootstrapRule(long settledNanos, Duration settle) {
        this.settledNanos = settledNanos;
        this.settle = settle;
        this.maxRoundNanos = Math.min(InstanceList.MAX_ROUND.toNanos(), settle.toNanos());
    }

    boolean hasSettled(long nowNanos) {
        return nowNanos - settledNanos >= 0;
    }

    /** Begins a round. Must be called before the look-up, so that the time of the look-up counts towards the round. */
    void beginRound(SearchNote own, long nowNanos) {
        roundStartNanos = nowNanos;
        isRoundValid = own.getPhase() == SearchNote.Phase.SEARCHES;
    }

    /** Records another instance's question, before this instance answers it. */
    void asked(SearchNote own, SearchNote asker, boolean isAskerDropped, long nowNanos) {
        // The better instance may bootstrap because of this answer. If the round went on, this instance could bootstrap
        // too, because of answers that it received earlier.
        if (asker.getPhase() == SearchNote.Phase.SEARCHES && isBetter(asker, own)) {
            isRoundValid = false;
            if (!isAskerDropped) { // An asker that the list lacks may ask for ever without bootstrapping.
                yieldedNanos = nowNanos;
            }
        }
    }

    /**
     * Returns whether a better instance has asked lately. That instance may have bootstrapped a group and died before this instance
     * could hear of it. Fencing tokens begin at the founder's time, so the next group must wait out the difference of the clocks.
     */
    boolean yields() {
        return yieldedNanos != null && roundStartNanos - yieldedNanos < settle.toNanos();
    }

    /**
     * Returns whether the current round allows this instance to bootstrap a group.
     *
     * @param isListed whether the list of this round names this instance
     * @param answers the answers of all other addresses in the round, except those that a waiver excuses
     */
    boolean allows(SearchNote own, boolean isListed, List<Answer> answers, long nowNanos) {
        if (!isRoundValid
                || yields()
                || !isListed
                || own.getPhase() != SearchNote.Phase.SEARCHES
                || own.getRank().getBarred()) {
            return false;
        }
        if (isLate(nowNanos)) {
            return false;
        }
        // A majority is not enough, because a single silent instance may have a group.
        return answers.stream().allMatch(answer -> agrees(answer, own));
    }

    /**
     * Returns whether the round has taken too long, as after a pause of the process. The round's list may then lack an
     * instance that has settled and bootstrapped a group in the meantime.
     */
    boolean isLate(long nowNanos) {
        return nowNanos - roundStartNanos > maxRoundNanos;
    }

    /**
     * Returns whether the other instance searches too, and has no better rank. Silence is no agreement. Neither is a
     * refused connection, because a network policy may refuse connections to a running member.
     */
    static boolean agrees(Answer answer, SearchNote own) {
        SearchNote note = answer.note();
        return note != null && note.getPhase() == SearchNote.Phase.SEARCHES && !isBetter(note, own);
    }

    private static boolean isBetter(SearchNote one, SearchNote other) {
        return BY_MERIT.compare(one.getRank(), other.getRank()) > 0;
    }
}
