package io.reactorraft.coordination.internal.store;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.proto.Check;
import io.reactorraft.coordination.internal.store.proto.Condition;
import io.reactorraft.coordination.internal.store.proto.KeyTransaction;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.coordination.internal.store.proto.Result.Outcome;
import io.reactorraft.coordination.internal.store.proto.Step;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Judges one transaction, and works out its edits. It changes nothing, so a refusal leaves nothing to undo. Used once. */
public final class TransactionPlan {
    private final KeyTransaction transaction;
    private final SortedTree tree;
    private final Lifetimes lifetimes;
    private final Owners owners;
    private final Map<ByteString, Edit> edits = new LinkedHashMap<>();

    TransactionPlan(KeyTransaction transaction, SortedTree tree, Lifetimes lifetimes, Owners owners) {
        this.transaction = transaction;
        this.tree = tree;
        this.lifetimes = lifetimes;
        this.owners = owners;
    }

    /**
     * Returns the edits in the order of the steps, one for each key. They may be applied only if {@link #prepare} has
     * returned DONE.
     */
    List<Edit> edits() {
        return List.copyOf(edits.values());
    }

    /**
     * Checks the conditions and limits, and plans the edits.
     *
     * @param roomBytes the unused part of the quota, which may be negative if the quota was lowered
     */
    Result prepare(long roomBytes, long nowMillis) {
        for (int i = 0; i < transaction.getChecksCount(); i++) {
            Check check = transaction.getChecks(i);
            Versioned current = valueOf(check.getKey());
            if (!holds(check, current)) {
                return conditionFailed(current).setCheck(i).build();
            }
        }
        long session = Transactions.sessionOf(transaction);
        if (session != 0 && (transaction.getSessionIsUnknown() || !owners.lives(session))) {
            return refused(Outcome.NO_SESSION);
        }
        for (Step step : transaction.getStepsList()) {
            editsOf(step, nowMillis).forEach(this::add);
            if (edits.size() > Transactions.MAX_CHANGES) {
                return refused(Outcome.TOO_MANY_CHANGES);
            }
        }
        if (session != 0 && keysAfterwards(session) > Transactions.MAX_SESSION_KEYS) {
            return refused(Outcome.SESSION_FULL);
        }
        long growth = 0;
        int deleted = 0;
        for (Edit edit : edits.values()) {
            growth += growth(edit);
            deleted += edit.value() == null ? 1 : 0;
        }
        // A full store accepts a transaction that does not grow it, so that conditional deletes can make room.
        return growth > Math.max(0, roomBytes)
                ? refused(Outcome.OVER_QUOTA)
                : Result.newBuilder().setDeleted(deleted).build();
    }

    public static Result.Builder conditionFailed(@Nullable Versioned current) {
        return Result.newBuilder()
                .setOutcome(Outcome.CONDITION_FAILED)
                .setRevision(current == null ? 0 : current.revision());
    }

    private static Result refused(Outcome why) {
        return Result.newBuilder().setOutcome(why).build();
    }

    private @Nullable Versioned valueOf(ByteString key) {
        return tree.get(key.toByteArray());
    }

    private boolean holds(Check check, @Nullable Versioned current) {
        return switch (check.getSubjectCase()) {
            case CONDITION -> holds(check.getCondition(), current);
            case SESSION -> Lifetime.ofSession(check.getSession()).equals(tree.lifetimeOf(check.getKey()));
            case HELD -> owners.holds(check.getHeld().getName(), check.getHeld().getFence());
            case SUBJECT_NOT_SET -> throw unknown("a check of the transaction");
        };
    }

    public static boolean holds(Condition condition, @Nullable Versioned current) {
        return switch (condition.getKind()) {
            case NONE -> true;
            case ABSENT -> current == null;
            case PRESENT -> current != null;
            case REVISION -> current != null && condition.getRevisionsList().contains(current.revision());
            case UNRECOGNIZED -> throw unknown("condition " + condition.getKindValue());
        };
    }

    /** The replica halts, because a replica of a later version would go on, and the two would differ. */
    private static IllegalStateException unknown(String what) {
        return new IllegalStateException(what + " is unknown to this version: run the version of the other members");
    }

    private List<Edit> editsOf(Step step, long nowMillis) {
        ByteString key = step.getKey();
        return switch (step.getKind()) {
            case PUT -> List.of(new Edit(key, step.getValue(), lifetimeOf(step, nowMillis)));
            case DELETE -> valueOf(key) == null ? List.of() : List.of(Edit.delete(key));
            case DELETE_PREFIX ->
                tree.under(key)
                        .limit(Transactions.MAX_CHANGES + 1L)
                        .map(entry -> Edit.delete(entry.key()))
                        .toList();
            case UNRECOGNIZED -> throw unknown("step " + step.getKindValue());
        };
    }

    /** A put takes the place of the delete that an earlier prefix has planned for its key. */
    private void add(Edit edit) {
        edits.remove(edit.key());
        edits.put(edit.key(), edit);
    }

    private @Nullable Lifetime lifetimeOf(Step put, long nowMillis) {
        return switch (put.getLifetimeCase()) {
            case TTL_MILLIS -> Lifetime.from(nowMillis, put.getTtlMillis());
            case SESSION -> Lifetime.ofSession(put.getSession());
            case KEEP -> tree.lifetimeOf(put.getKey());
            case LIFETIME_NOT_SET -> null;
        };
    }

    private int keysAfterwards(long session) {
        Lifetime ofSession = Lifetime.ofSession(session);
        int keys = lifetimes.countOf(session);
        for (Edit edit : edits.values()) {
            keys += ofSession.equals(edit.lifetime()) ? 1 : 0;
            keys -= ofSession.equals(tree.lifetimeOf(edit.key())) ? 1 : 0;
        }
        return keys;
    }

    private long growth(Edit edit) {
        ByteString key = edit.key();
        ByteString value = edit.value();
        Versioned before = valueOf(key);
        long weight = value == null ? 0 : new Versioned(value, 0, edit.lifetime()).weight(key.size());
        return before == null ? weight : weight - before.weight(key.size());
    }
}
