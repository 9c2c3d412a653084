package io.reactorraft.coordination.store;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.store.proto.Check;
import io.reactorraft.coordination.store.proto.Command;
import io.reactorraft.coordination.store.proto.KeyTransaction;
import io.reactorraft.coordination.store.proto.Remembered;
import io.reactorraft.coordination.store.proto.Result;
import io.reactorraft.coordination.store.proto.Result.Outcome;
import io.reactorraft.coordination.store.proto.Step;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Answers a retry with what the first attempt came to. A result is remembered for a window of the log's time, never less,
 * and a full table refuses new keys. They are forgotten in the order in which they came, and no more than {@value
 * #MAX_FORGOTTEN} an entry: one whose key is ahead of the log's time keeps those behind it a little longer, and so does a
 * pause, or a shorter window, that makes many too old at once.
 *
 * <p>Behind the window a key of its own time (UUID version 7) is told from a new one: it is older than the window, or no
 * younger than something forgotten, which holds even if the window was changed in between. So nothing is applied twice,
 * however late it comes. Other UUIDs have no time, and are new once forgotten.
 *
 * <p>Apply thread only, but for {@link #size}; a function of the log alone.
 */
final class IdempotencyTable {

    /** By one entry, which adds one at most: more than enough to keep up, too few to be felt. Replicas must agree on it. */
    static final int MAX_FORGOTTEN = 100;

    private static final int REMEMBERED_DOMAIN = 4;
    private static final int FINGERPRINT_DOMAIN = 5;

    private volatile RememberedResults results = new RememberedResults();
    private long forgottenUntilMillis = -1;
    private long hash;

    /** How many results are remembered. Any thread. */
    int size() {
        return results.size();
    }

    RememberedResults.Captured remembered() {
        return results.captured();
    }

    /** The latest time of anything forgotten; -1: nothing was. */
    long forgottenUntilMillis() {
        return forgottenUntilMillis;
    }

    long hash() {
        return hash + Digest.of(REMEMBERED_DOMAIN).add(forgottenUntilMillis).value();
    }

    void reset(long forgottenUntil) {
        results = new RememberedResults();
        forgottenUntilMillis = forgottenUntil;
        hash = 0;
    }

    /** The log has come to {@code now} with one more entry: forgets of what is older than the window. */
    void forget(long now, long windowMillis) {
        for (int forgotten = 0; forgotten < MAX_FORGOTTEN && isOldestOver(now, windowMillis); forgotten++) {
            Remembered oldest = results.removeOldest();
            hash -= hash(oldest);
            forgottenUntilMillis = Math.max(forgottenUntilMillis, oldest.getTimeMillis());
        }
    }

    private boolean isOldestOver(long now, long windowMillis) {
        return size() > 0 && results.oldestMillis() + windowMillis < now;
    }

    /** What to answer instead of applying the command, as of {@code now}; null: apply it. */
    @Nullable
    Result answer(Command command, long now, long windowMillis, long maxRemembered) {
        Remembered known = results.find(command.getIdempotencyKey());
        if (known != null) {
            return known.getFingerprint() == fingerprint(command)
                    ? known.getResult()
                    : refused(Outcome.IDEMPOTENCY_KEY_REUSED);
        }
        long made = IdempotencyKey.timeMillis(command.getIdempotencyKey());
        if (made >= 0 && (made + windowMillis < now || made <= forgottenUntilMillis)) {
            return refused(Outcome.IDEMPOTENCY_KEY_EXPIRED);
        }
        if (made > now + windowMillis) {
            return refused(Outcome.IDEMPOTENCY_KEY_AHEAD); // it would have to be remembered for too long
        }
        // Those that are still to be forgotten keep nobody out: more of them go with each entry than come.
        boolean full = size() >= maxRemembered && !isOldestOver(now, windowMillis);
        return full ? refused(Outcome.IDEMPOTENCY_TABLE_FULL) : null;
    }

    private static Result refused(Outcome why) {
        return Result.newBuilder().setOutcome(why).build();
    }

    void remember(Command command, Result result, long now) {
        ByteString key = command.getIdempotencyKey();
        add(Remembered.newBuilder()
                .setKey(key)
                .setFingerprint(fingerprint(command))
                .setTimeMillis(Math.max(now, IdempotencyKey.timeMillis(key)))
                .setResult(result)
                .build());
    }

    /**
     * The log's time was ahead, and is set back to {@code now}. Results of the time in between have later times. They would be kept
     * for too long, and new keys refused, so this corrects them. It goes through all results, which is slow and rare. A key that was made
     * by a clock that was ahead, too, counts as made a window from now at most. So a retry that comes later than two windows may be applied
     * once more.
     */
    void setBack(long now, long windowMillis) {
        Iterator<Remembered> before = results.captured().oldestFirst();
        reset(Math.min(forgottenUntilMillis, now));
        before.forEachRemaining(each -> {
            long latest = Math.max(now, Math.min(IdempotencyKey.timeMillis(each.getKey()), now + windowMillis));
            add(each.toBuilder()
                    .setTimeMillis(Math.min(each.getTimeMillis(), latest))
                    .build());
        });
    }

    boolean knows(ByteString key) {
        return results.find(key) != null;
    }

    /** Adds what is not known yet, behind all else. */
    void add(Remembered remembered) {
        results.add(remembered);
        hash += hash(remembered);
    }

    private static long hash(Remembered remembered) {
        Digest digest = Digest.of(REMEMBERED_DOMAIN)
                .add(remembered.getKey())
                .add(remembered.getFingerprint())
                .add(remembered.getTimeMillis());
        return add(digest, remembered.getResult()).value();
    }

    static Digest add(Digest digest, Result result) {
        if (result.getCheck() != 0) { // never in a result that earlier releases know
            digest.add(result.getCheck());
        }
        return digest.add(result.getOutcomeValue())
                .add(result.getRevision())
                .add(result.getDeleted())
                .add(result.getTerm())
                .add(result.getIndex());
    }

    /** Equal for the same change under the same condition, so that a key that is used again for another is found out. */
    static long fingerprint(Command command) {
        Digest digest =
                Digest.of(FINGERPRINT_DOMAIN).add(command.getChangeCase().getNumber());
        if (command.hasPut()) {
            digest.add(command.getPut().getKey()).add(command.getPut().getValue());
        } else if (command.hasTransaction()) {
            addTransaction(digest, command.getTransaction());
        } else {
            digest.add(command.getDelete().getKey());
        }
        digest.add(command.getCondition().getKindValue());
        command.getCondition().getRevisionsList().forEach(digest::add);
        return digest.value();
    }

    /** Field by field, because Protobuf does not promise the same bytes in all its versions. */
    private static void addTransaction(Digest digest, KeyTransaction transaction) {
        digest.add(transaction.getChecksCount());
        for (Check check : transaction.getChecksList()) {
            digest.add(check.getKey())
                    .add(check.getSession())
                    .add(check.getHeld().getNameBytes())
                    .add(check.getHeld().getFence())
                    .add(check.getCondition().getKindValue())
                    .add(check.getCondition().getRevisionsCount());
            check.getCondition().getRevisionsList().forEach(digest::add);
        }
        for (Step step : transaction.getStepsList()) {
            digest.add(step.getKindValue())
                    .add(step.getKey())
                    .add(step.getValue())
                    .add(step.getLifetimeCase().getNumber())
                    .add(step.getTtlMillis())
                    .add(step.getSession());
        }
    }
}
