package io.reactorraft.internal.discovery.list;

import io.reactorraft.internal.discovery.Answer;
import io.reactorraft.internal.discovery.Listing;
import io.reactorraft.proto.SearchNote;
import io.reactorraft.proto.SearchRank;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * Decides whether this instance may bootstrap a group. If the list names every running instance, no two groups ever run at once:
 *
 * <ol>
 *   <li>An instance says "I search" only once it has been without a group for the settle time. By then every list names it.
 *   <li>It bootstraps only if the list names it, all others say "I search" soon after the look-up, and it ranks best.
 *   <li>A question from a better instance ends its own round, for that instance may bootstrap because of the answer.
 * </ol>
 *
 * <p>Each check is needed: see {@code discovery.md}. One object serves one membership.
 *
 * <p><b>Threads.</b> The control queue, so that no answer is given between the last check and the decision.
 */
final class BootstrapRule {

    /** The better instance is the greater one. */
    static final Comparator<SearchRank> BY_MERIT = Comparator.comparing((SearchRank rank) -> !rank.getBarred())
            .thenComparingLong(SearchRank::getFirstTerm)
            .thenComparingLong(SearchRank::getIndex)
            .thenComparing(SearchRank::getId, Comparator.reverseOrder());

    private final long settledNanos;
    private final long longestRoundNanos;
    private long roundNanos;
    private boolean isRoundValid;

    /** {@code settledNanos}: when the settle time is over. */
    BootstrapRule(long settledNanos, Duration settle) {
        this.settledNanos = settledNanos;
        this.longestRoundNanos = Math.min(Listing.MAX_ROUND.toNanos(), settle.toNanos());
    }

    boolean hasSettled(long nowNanos) {
        return nowNanos - settledNanos >= 0;
    }

    /** Called before the list is looked up. */
    void beginRound(SearchNote own, long nowNanos) {
        roundNanos = nowNanos;
        isRoundValid = own.getPhase() == SearchNote.Phase.SEARCHES;
    }

    /** Called before the question is answered. */
    void asked(SearchNote own, SearchNote asker) {
        if (asker.getPhase() == SearchNote.Phase.SEARCHES && isBetter(asker, own)) {
            isRoundValid = false;
        }
    }

    /**
     * Whether the round allows a bootstrap.
     *
     * @param isListed whether the list of this round names this instance
     * @param answers one for each other address of that list
     */
    boolean allows(SearchNote own, boolean isListed, List<Answer> answers, long nowNanos) {
        if (!isRoundValid
                || !isListed
                || own.getPhase() != SearchNote.Phase.SEARCHES
                || own.getRank().getBarred()) {
            return false;
        }
        if (isLate(nowNanos)) {
            return false;
        }
        return answers.stream().allMatch(answer -> agrees(answer, own));
    }

    /** Whether the round has taken so long that its list may lack an instance which has settled since. */
    boolean isLate(long nowNanos) {
        return nowNanos - roundNanos > longestRoundNanos;
    }

    /** Silence is no agreement, and neither is a refused connection: a network policy may cause it. */
    static boolean agrees(Answer answer, SearchNote own) {
        SearchNote note = answer.note();
        return note != null && note.getPhase() == SearchNote.Phase.SEARCHES && !isBetter(note, own);
    }

    private static boolean isBetter(SearchNote one, SearchNote other) {
        return BY_MERIT.compare(one.getRank(), other.getRank()) > 0;
    }
}
