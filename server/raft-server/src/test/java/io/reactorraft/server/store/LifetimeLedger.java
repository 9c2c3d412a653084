package io.reactorraft.server.store;

import com.google.protobuf.ByteString;
import io.reactorraft.Alarm;
import io.reactorraft.coordination.internal.backend.MapStore;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.OwnerSession;
import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.internal.store.proto.Cause;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Knows what the writers have asked for, and judges the replicas by the true time. It never reads a deadline of the product. Each write has
 * a value of its own, by which the ledger finds the write again. One thread.
 */
final class LifetimeLedger {
    /** The clocks that count as right are at most so far from the true time. */
    static final long SKEW_MILLIS = 100;

    /** These keys are only written together, with the same value and lifetime. */
    static final List<String> PAIR = List.of("pair/a", "pair/b");

    /** Two right clocks differ, and a probe takes time. */
    private static final long EARLY_MILLIS = 3 * SKEW_MILLIS;

    /** A due key may stay for so long while the group works, also with an election every second. */
    private static final long LATE_MILLIS = 5_000;

    private static final long NEVER = Long.MAX_VALUE / 2;

    private final SimulatedWorld world;
    private final Supplier<String> scene;
    private final Map<String, Write> writes = new HashMap<>();
    private final Map<String, Promise> promises = new HashMap<>();
    private final Set<String> reached = new TreeSet<>();
    private long worksSinceMillis = NEVER;
    private boolean isIdle;

    /** A value ends with the session, or else is due between two true times: its put was stamped after it was sent, and before it was applied. */
    private record Promise(long session, long earliestMillis, long latestMillis, String origin) {
        static final Promise PERMANENT = new Promise(0, NEVER, NEVER, "it is permanent");

        static Promise ofSession(long session) {
            return new Promise(session, NEVER, NEVER, "it belongs to session " + session);
        }
    }

    /** Is asked when the first replica applies the write. */
    private interface Write {
        Promise promise(@Nullable Versioned before, CoordinationState state);
    }

    /** @param scene describes the members, for the message of a violation */
    LifetimeLedger(SimulatedWorld world, Supplier<String> scene) {
        this.world = world;
        this.scene = scene;
    }

    private long now() {
        return TimeUnit.NANOSECONDS.toMillis(world.now());
    }

    private String valueFor(Write write) {
        String value = "v" + writes.size();
        writes.put(value, write);
        return value;
    }

    String permanentValue() {
        return valueFor((before, state) -> Promise.PERMANENT);
    }

    String expiringValue(Duration ttl) {
        long sent = now();
        return valueFor((before, state) -> new Promise(
                0,
                sent + ttl.toMillis(),
                now() + ttl.toMillis(),
                "it was put for " + ttl + " at " + now() + " ms, with " + scene.get()));
    }

    String keepingValue() {
        return valueFor((before, state) -> before == null ? Promise.PERMANENT : promiseOf(before));
    }

    String sessionValue(long session) {
        return valueFor((before, state) -> Promise.ofSession(session));
    }

    String registeredValue(String instance) {
        return valueFor((before, state) -> Promise.ofSession(state.sessions().values().stream()
                .filter(session -> session.instance().equals(instance))
                .mapToLong(OwnerSession::id)
                .max()
                .orElseThrow()));
    }

    /** A registration puts the same value in each session. */
    private static String idOf(Versioned value) {
        return value.value().toStringUtf8() + "@" + value.revision();
    }

    private Promise promiseOf(Versioned value) {
        return Objects.requireNonNull(promises.get(idOf(value)), "no replica has applied this value");
    }

    /** Keys may stay until {@link #faultEnds}. They may never go early. */
    void faultBegins() {
        worksSinceMillis = NEVER;
    }

    void faultEnds() {
        worksSinceMillis = Math.min(worksSinceMillis, now());
    }

    void idle(boolean on) {
        isIdle = on;
    }

    /** The kinds of events that have happened, which shows that the checks had something to judge. */
    Set<String> reached() {
        return reached;
    }

    void require(boolean holds, Supplier<String> violation) {
        if (!holds) {
            world.violation(violation.get());
        }
    }

    /** A replica has made this change to the tree. */
    void judgeChange(String table, Change change, SortedTree tree, CoordinationState state) {
        Versioned before = tree.get(change.key().toByteArray());
        Versioned value = change.value();
        reached.add(table + " " + change.cause());
        if (value != null) {
            Write write = Objects.requireNonNull(writes.get(value.value().toStringUtf8()));
            if (!promises.containsKey(idOf(value))) {
                promises.put(idOf(value), write.promise(before, state));
            }
            return;
        }
        Promise promise = promiseOf(Objects.requireNonNull(before));
        if (change.cause() == Cause.EXPIRED) {
            require(
                    mayBeDue(promise),
                    () -> describe(
                            table, change.key(), "expires " + (promise.earliestMillis - now()) + " ms early", promise));
        } else if (change.cause() == Cause.SESSION_ENDED) {
            require(
                    hasLostItsSession(promise, state),
                    () -> describe(table, change.key(), "ends with another session", promise));
        }
    }

    /** A leap may give the keys new revisions, but they keep their promises. */
    void judgeLeap(SortedTree before, SortedTree after) {
        require(before.size() == after.size(), () -> "a leap has changed the number of keys");
        before.under(ByteString.EMPTY)
                .forEach(entry -> promises.put(
                        idOf(Objects.requireNonNull(after.get(entry.key().toByteArray()))), promiseOf(entry.value())));
    }

    private boolean mayBeDue(Promise promise) {
        return now() >= promise.earliestMillis - EARLY_MILLIS;
    }

    private static boolean hasLostItsSession(Promise promise, CoordinationState state) {
        return promise.session != 0 && !state.sessions().containsKey(promise.session);
    }

    /** A replica has this tree between two entries. */
    void judgeKeys(String table, SortedTree tree, CoordinationState state) {
        tree.under(ByteString.EMPTY).forEach(entry -> {
            Promise promise = promiseOf(entry.value());
            require(
                    now() <= Math.max(promise.latestMillis, worksSinceMillis) + LATE_MILLIS,
                    () -> describe(table, entry.key(), "stays", promise));
            require(
                    !hasLostItsSession(promise, state),
                    () -> describe(table, entry.key(), "outlives its session", promise));
        });
    }

    void judgePair(String table, Map<String, String> values) {
        require(
                Objects.equals(values.get(PAIR.get(0)), values.get(PAIR.get(1))),
                () -> "the " + table + " shows half of a transaction: " + values);
    }

    /** A member with this tree proposes to delete due keys. */
    void judgeExpiry(String table, SortedTree tree) {
        require(
                !isIdle || tree.under(ByteString.EMPTY).anyMatch(entry -> mayBeDue(promiseOf(entry.value()))),
                () -> "the idle " + table + " writes though no key is due, with " + scene.get());
    }

    /** All members run the same code, so none may find that its state differs from the leader's. */
    void judgeComparisons(long comparedHashes, List<Alarm> differences) {
        if (comparedHashes > 0) {
            reached.add("hash");
        }
        require(differences.isEmpty(), () -> "a member raises " + differences);
    }

    private String describe(String table, ByteString key, String what, Promise promise) {
        return "'" + key.toStringUtf8().replace(MapStore.SEPARATOR, ':') + "' of the " + table + " " + what + ": "
                + promise.origin + ". Now: " + scene.get();
    }
}
