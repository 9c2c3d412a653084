package io.reactorraft.coordination.internal.store;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An index of the keys that have a lifetime, with which {@link KeyTable} finds expired keys and the keys of a session
 * without a scan. Apply thread only, unless a method says otherwise.
 */
final class Lifetimes {

    private static final int DOMAIN = 9;

    /** Deadlines come first, since they have the session 0. The key decides last, so all replicas delete in the same order. */
    private static final Comparator<Place> ORDER = Comparator.comparingLong(Place::session)
            .thenComparingLong(Place::deadlineMillis)
            .thenComparing(Place::key, ByteString.unsignedLexicographicalComparator());

    private final NavigableSet<Place> inOrder = new TreeSet<>(ORDER);
    private final NavigableMap<Long, Integer> keysBySession = new TreeMap<>();

    private volatile long firstDeadlineMillis = KeyTable.NO_DEADLINE;
    private volatile int size;
    private long hash;

    private record Place(long session, long deadlineMillis, ByteString key) {}

    /** Any thread. */
    long firstDeadlineMillis() {
        return firstDeadlineMillis;
    }

    /** Any thread. */
    int size() {
        return size;
    }

    /** It is 0 without lifetimes, so a replica agrees with those of earlier releases. */
    long hash() {
        return hash;
    }

    /** The key should share the bytes of its entry, so that it takes no room twice. */
    void add(ByteString key, Lifetime lifetime) {
        inOrder.add(new Place(lifetime.session(), lifetime.deadlineMillis(), key));
        count(key, lifetime, 1);
    }

    void remove(ByteString key, Lifetime lifetime) {
        inOrder.remove(new Place(lifetime.session(), lifetime.deadlineMillis(), key));
        count(key, lifetime, -1);
    }

    private void count(ByteString key, Lifetime lifetime, int sign) {
        size = inOrder.size();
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
}
