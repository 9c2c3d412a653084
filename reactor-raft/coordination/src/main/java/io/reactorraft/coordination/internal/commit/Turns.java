package io.reactorraft.coordination.internal.commit;

import io.reactorraft.coordination.internal.rows.Span;
import io.reactorraft.coordination.internal.rows.SpanSet;
import io.reactorraft.coordination.internal.state.RowUpdate;
import io.reactorraft.coordination.proto.RowRead;
import io.reactorraft.coordination.proto.RowWrite;
import io.reactorraft.coordination.proto.TableBatch;
import io.reactorraft.coordination.proto.TableResult;
import io.reactorraft.coordination.proto.TableTransaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Gives each transaction its turn. Every instance sees in the log who has lost on which keys, and holds back its own writes there until the
 * losers have come again, in the order in which they lost. It only delays proposals, so correctness does not depend on it.
 *
 * <ul>
 * <li>After one loss, an instance has a turn on the key or range that had changed.
 * <li>After two, it has a turn on all that the transaction has read.
 * <li>If that transaction is slow, its own instance waits, too, and the turn lasts as long as the transaction needs.
 * </ul>
 *
 * <p><b>Threads.</b> Only the apply thread changes the claims. Any thread may ask.
 */
public final class Turns {

    /** Further quick losers just try again. As many slow ones can have a turn besides. */
    static final int MAX_CLAIMS = 64;

    /** Writers that wait for a slow transaction must still have time for their own run. */
    static final Duration MAX_SLOW_TURN = Duration.ofSeconds(8);

    /** A loser keeps its turn for so many round trips, within these bounds. */
    private static final int TURN_TRIPS = 10;

    private static final Duration MIN_TURN = Duration.ofMillis(50);
    private static final Duration MAX_TURN = Duration.ofSeconds(1);

    /** A slow transaction spends this part of a run on waiting for the writes that were under way when it got its turn. */
    private static final int SETTLING_SHARE = 10;

    /** The slow ones come first, since a quick loser loses little by waiting. */
    private volatile List<Claim> claims = List.of();

    private volatile long tripNanos;

    /** @param owner the id of the call, or after a first loss the key that had changed */
    record Claim(String proposer, Object owner, SpanSet keys, boolean isSlow, long expiresNanos) {

        /** A loser may never come again, because it has crashed or its function no longer writes. */
        boolean hasExpired(long nowNanos) {
            return nowNanos - expiresNanos >= 0;
        }

        private boolean isOf(String instance, Object callOrKey) {
            return proposer.equals(instance) && owner.equals(callOrKey);
        }

        private boolean isWrittenBy(TableTransaction transaction) {
            for (RowWrite write : transaction.getWritesList()) {
                if (!write.getAppends() && keys.has(write.getKey().toByteArray())) {
                    return true;
                }
            }
            return false;
        }

        private boolean isServedBy(TableTransaction transaction) {
            if (owner instanceof Long call) {
                return transaction.hasTurn() && transaction.getTurn().getCall() == call;
            }
            for (RowRead read : transaction.getReadsList()) {
                if (read.getKey().equals(owner)) {
                    return true;
                }
            }
            return false;
        }
    }

    void noteRoundTrip(long nanos) {
        tripNanos = nanos;
    }

    private long quickTurnNanos() {
        return Math.clamp(TURN_TRIPS * tripNanos, MIN_TURN.toNanos(), MAX_TURN.toNanos());
    }

    /** Returns how long a slow transaction waits between the loss that gave it its turn and its next run. */
    long settlingNanos(long runNanos) {
        return Math.max(runNanos / SETTLING_SHARE, Math.min(quickTurnNanos(), runNanos) / 2);
    }

    /** Returns a bound for {@link #settlingNanos} and the round trip before it. */
    static long maxSettlingNanos(long runNanos) {
        return runNanos / SETTLING_SHARE + MAX_TURN.toNanos() / 2;
    }

    /** Notes the verdicts on a batch of any instance. Returns whether a claim has ended. */
    public boolean applied(RowUpdate update, long nowNanos) {
        TableBatch batch = update.batch();
        if (claims.isEmpty() && !update.result().getVerdictsList().contains(TableResult.Verdict.CONFLICT)) {
            return false;
        }
        List<Claim> next = new ArrayList<>(claims);
        boolean hasEnded = next.removeIf(claim -> claim.hasExpired(nowNanos) || hasWon(claim, update));
        for (RowRead lost : update.lost()) {
            if (next.stream().noneMatch(claim -> claim.isOf(batch.getProposer(), lost.getKey()))) {
                SpanSet keys = new SpanSet();
                keys.add(Span.of(lost));
                add(next, new Claim(batch.getProposer(), lost.getKey(), keys, false, nowNanos + quickTurnNanos()));
            }
        }
        for (int i = 0; i < batch.getTransactionsCount(); i++) {
            TableTransaction loser = batch.getTransactions(i);
            // One that has built on other transactions of its batch runs behind them again, in their turn.
            if (loser.hasTurn() && hasLost(update, i) && loser.getWritesCount() > 0 && loser.getAfterCount() == 0) {
                Claim added = claimOnReads(next, batch.getProposer(), loser, nowNanos);
                // Slow timers do not line up, or a request would wait for their whole backlog.
                if (!added.isSlow
                        || !loser.getTurn().getIsTimer()
                        || next.stream().noneMatch(claim -> holdsUp(claim, added, loser))) {
                    add(next, added);
                }
            }
        }
        claims = List.copyOf(next);
        return hasEnded;
    }

    private static boolean holdsUp(Claim claim, Claim added, TableTransaction loser) {
        return claim.isSlow && !claim.isOf(added.proposer, added.owner) && claim.isWrittenBy(loser);
    }

    private static boolean hasLost(RowUpdate update, int transaction) {
        return update.result().getVerdicts(transaction) == TableResult.Verdict.CONFLICT;
    }

    private static boolean hasWon(Claim claim, RowUpdate update) {
        TableBatch batch = update.batch();
        for (int i = 0; i < batch.getTransactionsCount() && claim.proposer.equals(batch.getProposer()); i++) {
            if (!hasLost(update, i) && claim.isServedBy(batch.getTransactions(i))) {
                return true;
            }
        }
        return false;
    }

    private Claim claimOnReads(List<Claim> earlier, String proposer, TableTransaction loser, long nowNanos) {
        SpanSet keys = new SpanSet();
        loser.getReadsList().forEach(read -> keys.add(Span.of(read)));
        Long call = loser.getTurn().getCall();
        long runNanos = TimeUnit.MILLISECONDS.toNanos(loser.getTurn().getRunMillis());
        if (!Watchdog.isSlow(runNanos)) {
            return new Claim(proposer, call, keys, false, nowNanos + 2 * runNanos + quickTurnNanos());
        }
        long waitNanos = earlier.stream()
                .takeWhile(claim -> claim.isSlow && !claim.isOf(proposer, call))
                .filter(claim -> claim.isWrittenBy(loser))
                .mapToLong(claim -> claim.expiresNanos - nowNanos)
                .max()
                .orElse(0);
        // The next run may take longer than the last. The turn ends with its commit anyway.
        long turnNanos = waitNanos + settlingNanos(runNanos) + 2 * runNanos + quickTurnNanos();
        return new Claim(proposer, call, keys, true, nowNanos + Math.min(turnNanos, MAX_SLOW_TURN.toNanos()));
    }

    /** A claim that is renewed keeps its place. */
    private static void add(List<Claim> all, Claim added) {
        int slow = 0;
        for (int i = 0; i < all.size(); i++) {
            Claim claim = all.get(i);
            if (claim.isOf(added.proposer, added.owner) && claim.isSlow == added.isSlow) {
                all.set(i, added);
                return;
            }
            slow += claim.isSlow ? 1 : 0;
        }
        if ((added.isSlow ? slow : all.size() - slow) < MAX_CLAIMS) {
            all.add(added.isSlow ? slow : all.size(), added);
        }
    }

    /** Returns the claim for which the outcome must wait, or null. The first claim's transaction never waits, so no two wait for each other. */
    @Nullable
    Claim blockerOf(String proposer, Outcome<?> outcome, long nowNanos) {
        TableTransaction transaction = outcome.transaction();
        for (Claim claim : claims) {
            if (claim.hasExpired(nowNanos)) {
                continue;
            }
            if (claim.isSlow ? claim.isOf(proposer, outcome.call().id()) : Watchdog.isSlow(outcome.runNanos())) {
                return null;
            }
            // The quick transactions of one instance run one after another, so they share their turns.
            boolean isShared = !claim.isSlow && claim.proposer.equals(proposer);
            if (claim.isWrittenBy(transaction) || (isShared && claim.isServedBy(transaction))) {
                return isShared ? null : claim;
            }
        }
        return null;
    }

    boolean isInForce(Claim claim, long nowNanos) {
        return !claim.hasExpired(nowNanos) && claims.contains(claim);
    }

    boolean hasSlowClaim() {
        List<Claim> current = claims;
        return !current.isEmpty() && current.getFirst().isSlow;
    }
}
