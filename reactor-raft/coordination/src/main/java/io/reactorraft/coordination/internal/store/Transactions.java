package io.reactorraft.coordination.internal.store;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.proto.Check;
import io.reactorraft.coordination.internal.store.proto.Condition;
import io.reactorraft.coordination.internal.store.proto.Held;
import io.reactorraft.coordination.internal.store.proto.KeyTransaction;
import io.reactorraft.coordination.internal.store.proto.Step;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Makes the parts of transactions, and checks the limits that need no state, before anything reaches the log. */
public final class Transactions {
    /** Keys that one transaction may change, those under its prefixes included. Replicas must agree on it. */
    public static final int MAX_CHANGES = 1_000;

    /** Conditions of one transaction. */
    public static final int MAX_CONDITIONS = 1_000;

    /** Bytes of the keys, names and values of one transaction. Its entry then stays below the 1.5 MiB that a proposal may have. */
    public static final int MAX_BYTES = 1280 << 10;

    /** Keys of one session, which all end in one entry. Replicas must agree on it. */
    public static final int MAX_SESSION_KEYS = 1_000;

    /** The shortest time to live. */
    public static final Duration MIN_TTL = Duration.ofSeconds(1);

    /** The longest time to live. */
    public static final Duration MAX_TTL = Duration.ofDays(365);

    /** The message for the outcome TOO_MANY_CHANGES. */
    public static final String TOO_MANY_CHANGES = "a transaction changes at most " + MAX_CHANGES
            + " keys, and this one would change more with the keys under its prefixes";

    /** The message for the outcome SESSION_FULL. */
    public static final String SESSION_FULL = "a session has at most " + MAX_SESSION_KEYS + " keys";

    private Transactions() {}

    public static Check check(ByteString key, Condition condition) {
        return Check.newBuilder().setKey(key).setCondition(condition).build();
    }

    /** With the revision 0, the check holds if the key has no value. */
    public static Check hasRevision(ByteString key, long revision) {
        return check(key, revision == 0 ? Commands.absent() : Commands.revision(List.of(revision)));
    }

    public static Check belongsTo(ByteString key, long session) {
        return Check.newBuilder().setKey(key).setSession(session).build();
    }

    public static Check held(String name, long fence) {
        return Check.newBuilder()
                .setHeld(Held.newBuilder().setName(name).setFence(fence))
                .build();
    }

    public static Step.Builder put(ByteString key, ByteString value) {
        return Step.newBuilder().setKey(key).setValue(value);
    }

    public static Step.Builder delete(ByteString key) {
        return Step.newBuilder().setKind(Step.Kind.DELETE).setKey(key);
    }

    public static Step.Builder deletePrefix(ByteString prefix) {
        return Step.newBuilder().setKind(Step.Kind.DELETE_PREFIX).setKey(prefix);
    }

    /** Throws an {@link IllegalArgumentException} if no key can have this time to live. */
    public static long ttlMillis(Duration ttl) {
        if (ttl.compareTo(MIN_TTL) < 0 || ttl.compareTo(MAX_TTL) > 0) {
            throw new IllegalArgumentException("a time to live is " + MIN_TTL.toSeconds() + " s to " + MAX_TTL.toDays()
                    + " days, and this one is " + (ttl.compareTo(MIN_TTL) < 0 ? "shorter" : "longer"));
        }
        return ttl.toMillis();
    }

    /**
     * Adds the condition that each key exists whose lifetime is to be kept, behind all other conditions. Without it, a put that comes a
     * moment after the end of its key would bring the key back for ever.
     */
    public static KeyTransaction build(KeyTransaction.Builder transaction) {
        Set<ByteString> present = new HashSet<>();
        for (Check check : transaction.getChecksList()) {
            Condition.Kind kind = check.getCondition().getKind();
            if (kind == Condition.Kind.PRESENT || kind == Condition.Kind.REVISION) {
                present.add(check.getKey());
            }
        }
        for (Step step : transaction.getStepsList()) {
            if (step.hasKeep() && !present.contains(step.getKey())) {
                transaction.addChecks(check(step.getKey(), Commands.present()));
            }
        }
        return transaction.build();
    }

    /** The session with which keys of this transaction shall end; 0: none. */
    public static long sessionOf(KeyTransaction transaction) {
        for (Step step : transaction.getStepsList()) {
            if (step.hasSession()) {
                return step.getSession();
            }
        }
        return 0;
    }

    /** Returns the size that counts against {@link #MAX_BYTES}. */
    public static long bytes(KeyTransaction transaction) {
        long bytes = 0;
        for (Check check : transaction.getChecksList()) {
            bytes += check.hasHeld()
                    ? check.getHeld().getNameBytes().size()
                    : check.getKey().size();
        }
        for (Step step : transaction.getStepsList()) {
            bytes += step.getKey().size() + (long) step.getValue().size();
        }
        return bytes;
    }

    /** Says which limit the transaction exceeds; null: none. */
    public static @Nullable String excess(KeyTransaction transaction) {
        if (transaction.getChecksCount() > MAX_CONDITIONS) {
            return excess(MAX_CONDITIONS, "conditions", transaction.getChecksCount());
        }
        if (transaction.getStepsCount() > MAX_CHANGES) {
            return excess(MAX_CHANGES, "changes", transaction.getStepsCount());
        }
        long bytes = bytes(transaction);
        return bytes > MAX_BYTES ? excess(MAX_BYTES, "bytes of keys and values", bytes) : null;
    }

    private static String excess(int limit, String what, long count) {
        return "a transaction has at most " + limit + " " + what + ", and this one has " + count;
    }

    /** The same transaction with other names for its keys and its prefixes. */
    public static KeyTransaction renamed(
            KeyTransaction transaction, UnaryOperator<String> keys, UnaryOperator<String> prefixes) {
        KeyTransaction.Builder renamed = transaction.toBuilder();
        for (Check.Builder check : renamed.getChecksBuilderList()) {
            if (!check.hasHeld()) {
                check.setKey(ByteString.copyFromUtf8(keys.apply(check.getKey().toStringUtf8())));
            }
        }
        for (Step.Builder step : renamed.getStepsBuilderList()) {
            UnaryOperator<String> names = step.getKind() == Step.Kind.DELETE_PREFIX ? prefixes : keys;
            step.setKey(ByteString.copyFromUtf8(names.apply(step.getKey().toStringUtf8())));
        }
        return renamed.build();
    }

    /** Says which steps contradict each other; null: none. */
    public static @Nullable String contradiction(KeyTransaction transaction) {
        if (transaction.getStepsCount() < 2) {
            return null;
        }
        long session = sessionOf(transaction);
        NavigableSet<ByteString> changed = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
        NavigableSet<ByteString> prefixes = new TreeSet<>(ByteString.unsignedLexicographicalComparator());
        for (Step step : transaction.getStepsList()) {
            ByteString key = step.getKey();
            if (step.getKind() == Step.Kind.DELETE_PREFIX) {
                ByteString covered = changed.ceiling(key);
                if (covered != null && covered.startsWith(key)) {
                    return "the key '" + covered.toStringUtf8() + "' is changed before its prefix '"
                            + key.toStringUtf8() + "' is deleted: delete the prefix first";
                }
                ByteString other = overlapping(prefixes, key);
                if (other != null) {
                    return "the prefixes '" + other.toStringUtf8() + "' and '" + key.toStringUtf8()
                            + "' overlap: delete only the shorter one";
                }
                prefixes.add(key);
            } else if (!changed.add(key)) {
                return "a transaction changes each key once, and this one changes '" + key.toStringUtf8() + "' twice";
            }
            if (step.hasSession() && step.getSession() != session) {
                return "the puts of a transaction name at most one session";
            }
        }
        return null;
    }

    /** Overlapping prefixes would have each replica walk the same keys again and again. No two in the set overlap, so a neighbour decides. */
    private static @Nullable ByteString overlapping(NavigableSet<ByteString> prefixes, ByteString prefix) {
        ByteString before = prefixes.floor(prefix);
        if (before != null && prefix.startsWith(before)) {
            return before;
        }
        ByteString after = prefixes.ceiling(prefix);
        return after != null && after.startsWith(prefix) ? after : null;
    }
}
