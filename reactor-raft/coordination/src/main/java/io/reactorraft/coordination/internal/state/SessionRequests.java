package io.reactorraft.coordination.internal.state;

import io.reactorraft.coordination.internal.state.LockTable.Request;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** An index of the names that each session holds or waits for. It saves a scan of the names of other sessions. */
final class SessionRequests {
    private static final Comparator<Open> ORDER =
            Comparator.comparingLong(Open::number).thenComparing(Open::name);

    private final Map<Long, NavigableSet<Open>> bySession = new HashMap<>();

    /** A request with its name. Under {@code Rules.FIRST}, one number may have several names. */
    record Open(long number, String name) {}

    void add(Request request, String name) {
        bySession
                .computeIfAbsent(request.session(), first -> new TreeSet<>(ORDER))
                .add(new Open(request.number(), name));
    }

    void remove(Request request, String name) {
        bySession.computeIfPresent(request.session(), (session, all) -> {
            all.remove(new Open(request.number(), name));
            return all.isEmpty() ? null : all;
        });
    }

    /** In the order of their numbers. A view: copy it before a change. */
    NavigableSet<Open> of(long session) {
        return bySession.getOrDefault(session, Collections.emptyNavigableSet());
    }

    /** The first name that the request holds or waits for; null: it is not open. */
    @Nullable
    String nameOf(Request request) {
        NavigableSet<Open> all = bySession.get(request.session());
        Open found = all == null ? null : all.ceiling(new Open(request.number(), ""));
        return found != null && found.number() == request.number() ? found.name() : null;
    }

    void clear() {
        bySession.clear();
    }
}
