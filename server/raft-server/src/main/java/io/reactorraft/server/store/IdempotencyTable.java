package io.reactorraft.server.store;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.Digest;
import io.reactorraft.coordination.internal.store.proto.Check;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.KeyTransaction;
import io.reactorraft.coordination.internal.store.proto.Remembered;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.coordination.internal.store.proto.Result.Outcome;
import io.reactorraft.coordination.internal.store.proto.Step;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the results of changes by their idempotency keys, so that a retry gets the first result and is not applied
 * again. A result is kept for at least one window of the log's time. A full table therefore refuses new keys instead of
 * dropping old ones.
 *
 * <p>Results are forgotten in the order of their arrival, at most {@value #MAX_FORGOTTEN} for each entry. So a result
 * may stay longer: behind a key whose time is ahead of the log's time, or when a pause or a shorter window makes many
 * results expire at once.
 *
 * <p>A UUID of version 7 contains its creation time. An unknown key of this kind is refused if it is older than the
 * window, or not newer than a forgotten result. The second rule holds even if the window was changed. So such a change
 * is not applied twice, however late its retry comes. Other UUIDs count as new once they are forgotten.
 *
 * <p>The table depends only on the log. Only the apply thread may use it, except for {@link #size}.
 */
final class IdempotencyTable {

    /**
     * The most results that one entry removes. An entry adds at most one result, so this keeps up without a noticeable
     * pause. Replicas must agree on the value.
     */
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

    /** Returns the latest time of any forgotten result, or -1 if none was forgotten. */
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

    /**
     * Forgets results that are older than the window. It is called once for each command, with the time of its entry.
     */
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

    /** Returns the remembered result or a refusal, or null if the command is to be applied. */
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
        // Expired results do not make the table full, because each entry removes more of them than it adds.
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

    /** Appends a result whose key is not in the table. */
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

    /** Hashes the change and its condition, to detect an idempotency key that is reused for a different change. */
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
