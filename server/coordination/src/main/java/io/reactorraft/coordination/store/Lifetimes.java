package io.reactorraft.coordination.store;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.store.proto.StoredLifetime;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The keys that end by themselves. A permanent key takes no room here. Apply thread only, unless a method says otherwise. */
final class Lifetimes {
    /** What a lifetime takes in both indexes, beside its copy of the key. Replicas must agree on it. */
    private static final long OVERHEAD_BYTES = 192;

    private static final int DOMAIN = 9;

    /** Deadlines come first, since they have the session 0. The key decides last, so all replicas delete in the same order. */
    private static final Comparator<Place> ORDER = Comparator.comparingLong(Place::session)
            .thenComparingLong(Place::deadlineMillis)
            .thenComparing(Place::key, ByteString.unsignedLexicographicalComparator());

    private final NavigableSet<Place> inOrder = new TreeSet<>(ORDER);
    private final NavigableMap<Long, Integer> keysBySession = new TreeMap<>();
    private volatile SortedTree byKey = SortedTree.empty();
    private volatile long firstDeadlineMillis = KeyTable.NO_DEADLINE;
    private volatile long bytes;
    private long hash;

    private record Place(long session, long deadlineMillis, ByteString key) {}

    /** What the lifetime counts against the quota. */
    static long weight(ByteString key, @Nullable Lifetime lifetime) {
        return lifetime == null ? 0 : OVERHEAD_BYTES + key.size();
    }

    /** Each encoded lifetime, with the revision of the value that has the lifetime. Any thread. */
    SortedTree byKey() {
        return byKey;
    }

    /** Any thread. */
    long firstDeadlineMillis() {
        return firstDeadlineMillis;
    }

    /** Any thread. */
    long bytes() {
        return bytes;
    }

    /** It is 0 without lifetimes, so a replica agrees with those of earlier releases. */
    long hash() {
        return hash;
    }

    @Nullable
    Lifetime of(ByteString key) {
        Versioned found = inOrder.isEmpty() ? null : byKey.get(key.toByteArray());
        return found == null ? null : Lifetime.decode(found.value());
    }

    /** With null, the key has no lifetime any more. */
    void set(ByteString key, long revision, @Nullable Lifetime lifetime) {
        Lifetime before = of(key);
        if (before != null) {
            inOrder.remove(new Place(before.session(), before.deadlineMillis(), key));
            count(key, before, -1);
        }
        SortedTree known = byKey;
        if (lifetime != null) {
            SortedTree.Node entry = SortedTree.Node.of(key, new Versioned(lifetime.encode(), revision));
            byKey = known.with(entry);
            inOrder.add(new Place(lifetime.session(), lifetime.deadlineMillis(), entry.key()));
            count(key, lifetime, 1);
        } else if (before != null) {
            byKey = known.without(key.toByteArray());
        }
    }

    private void count(ByteString key, Lifetime lifetime, int sign) {
        bytes = bytes() + sign * weight(key, lifetime);
        hash += sign
                * Digest.of(DOMAIN)
                        .add(key)
                        .add(lifetime.session())
                        .add(lifetime.deadlineMillis())
                        .add(lifetime.ttlMillis())
                        .value();
        if (lifetime.hasDeadline()) {
            boolean hasDeadlines = !inOrder.isEmpty() && inOrder.first().session == 0;
            firstDeadlineMillis = hasDeadlines ? inOrder.first().deadlineMillis : KeyTable.NO_DEADLINE;
        } else if (keysBySession.merge(lifetime.session(), sign, Integer::sum) == 0) {
            keysBySession.remove(lifetime.session());
        }
    }

    /** The first keys whose deadlines have come. */
    List<ByteString> due(long nowMillis, int max) {
        return inOrder.stream()
                .takeWhile(place -> place.session == 0 && place.deadlineMillis <= nowMillis)
                .limit(max)
                .map(Place::key)
                .toList();
    }

    List<ByteString> keysOf(long session) {
        return inOrder.subSet(new Place(session, 0, ByteString.EMPTY), new Place(session, 1, ByteString.EMPTY)).stream()
                .map(Place::key)
                .toList();
    }

    int countOf(long session) {
        return keysBySession.getOrDefault(session, 0);
    }

    /** The sessions that have keys, in order. */
    List<Long> sessions() {
        return List.copyOf(keysBySession.keySet());
    }

    /** No key lives for longer than its time to live from now on. This goes through all lifetimes, which is slow and rare. */
    void setBack(long nowMillis) {
        byKey.under(ByteString.EMPTY).forEach(entry -> {
            Lifetime before = Lifetime.decode(entry.value().value());
            if (before.hasDeadline() && before.deadlineMillis() > nowMillis + before.ttlMillis()) {
                set(entry.key(), entry.value().revision(), Lifetime.from(nowMillis, before.ttlMillis()));
            }
        });
    }

    /** The lifetimes of this moment, which any thread may read later. */
    Iterable<StoredLifetime> capture() {
        SortedTree captured = byKey;
        return () -> captured.under(ByteString.EMPTY).map(Lifetimes::stored).iterator();
    }

    private static StoredLifetime stored(StoreView.Entry entry) {
        Lifetime lifetime = Lifetime.decode(entry.value().value());
        return StoredLifetime.newBuilder()
                .setKey(entry.key())
                .setSession(lifetime.session())
                .setDeadlineMillis(lifetime.deadlineMillis())
                .setTtlMillis(lifetime.ttlMillis())
                .build();
    }
}
