package io.reactorraft.coordination.internal.state;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Names of one kind, each with its owner and those who wait for it. The entry that gives a name back also grants it to the next
 * one, so nobody else has to wake up. A name that nobody holds takes no room.
 */
public final class LockTable {
    private final NavigableMap<String, Holding> holdings = new TreeMap<>(); // in the same order on every replica
    private final Map<Long, Integer> heldBySession = new HashMap<>();
    private final SessionRequests open = new SessionRequests();
    private final boolean spreads;
    private final Host host;
    private int requests;
    private long nameBytes;

    /** The operations that the table needs from the state to which it belongs. */
    interface Host {
        /**
         * Called before a request is added.
         *
         * @param nameBytes what the request adds to {@link LockTable#nameBytes}
         * @throws io.reactorraft.RaftException.Rejected if there are too many
         */
        void requireRoom(int nameBytes);

        /** The number of a new grant, higher than all before. */
        long nextNumber();

        /** A request that had waited has its name now. */
        void granted(Request request, long fence);

        /** The grant with this fence is over. */
        void released(long fence);
    }

    /** A request for a name, numbered by its session. */
    public record Request(long session, long number) {}

    /** A name that is held. */
    public static final class Holding {
        private final String name; // all requests share this copy
        private Request owner;
        private long fence;
        private Set<Request> waiting = Set.of(); // most locks have nobody who waits

        private Holding(String name, Request owner, long fence) {
            this.name = name;
            this.owner = owner;
            this.fence = fence;
        }

        public Request owner() {
            return owner;
        }

        public long fence() {
            return fence;
        }

        /** In the order of their requests. */
        public Collection<Request> waiting() {
            return waiting;
        }

        private void enqueue(Request request) {
            if (waiting.isEmpty()) {
                waiting = new LinkedHashSet<>();
            }
            waiting.add(request);
        }
    }

    /** @param spreads whether the session with the fewest names gets the next one; else the one that has waited longest */
    LockTable(boolean spreads, Host host) {
        this.spreads = spreads;
        this.host = host;
    }

    /** Every name that is held, in order. */
    public NavigableMap<String, Holding> all() {
        return holdings;
    }

    public @Nullable Holding get(String name) {
        return holdings.get(name);
    }

    /** Names held, and requests that wait for one. */
    public int requests() {
        return requests;
    }

    /** Bytes of the names that are held, in UTF-8. */
    long nameBytes() {
        return nameBytes;
    }

    /** How many names the session holds or waits for. */
    public int requestsOf(long session) {
        return open.of(session).size();
    }

    /** The numbers of the session that hold a name or wait for one. */
    public LongStream numbersOf(long session) {
        return open.of(session).stream().mapToLong(SessionRequests.Open::number);
    }

    /** A name that the request holds or waits for; null: none. */
    public @Nullable String nameOf(Request request) {
        return open.nameOf(request);
    }

    /** Whether the request holds this name or waits for it. */
    boolean has(Request request, String name) {
        Holding held = holdings.get(name);
        return held != null && (held.owner.equals(request) || held.waiting.contains(request));
    }

    /** Whether a session waits for the name that holds at least two names fewer than the owner. A move then makes the spread more even. */
    boolean isSurplus(String name) {
        Holding held = holdings.get(name);
        return held != null && held.waiting.stream().anyMatch(each -> heldBy(each) + 2 <= heldBy(held.owner));
    }

    private int heldBy(Request request) {
        return heldBySession.getOrDefault(request.session, 0);
    }

    /** The fence if the request has the name now, or 0. Then it waits, unless it must not. */
    long acquire(Request request, String name, boolean waits) {
        Holding held = holdings.get(name);
        if (held == null) {
            host.requireRoom(bytes(name));
            return hold(name, request, host.nextNumber()).fence;
        }
        if (held.owner.equals(request)) { // the same command once more
            return held.fence;
        }
        if (waits && !held.waiting.contains(request)) {
            host.requireRoom(0);
            enqueue(held, request);
        }
        return 0;
    }

    /** The request gives the name back, or stops waiting for it. */
    void release(Request request, String name) {
        Holding held = holdings.get(name);
        if (held == null) {
            return;
        }
        if (held.owner.equals(request)) {
            pass(held);
        } else {
            dequeue(held, request);
        }
    }

    /** The session waits for nothing any more. Comes before {@link #release(long)}, or it would be granted what it gives back. */
    void stopWaiting(long session) {
        for (SessionRequests.Open each : List.copyOf(open.of(session))) {
            dequeue(holding(each.name()), new Request(session, each.number()));
        }
    }

    /** Gives back all that the session has, in the order of the names: that order decides which grant gets which fence. */
    void release(long session) {
        List<String> names = open.of(session).stream()
                .map(SessionRequests.Open::name)
                .sorted()
                .toList();
        names.forEach(name -> pass(holding(name)));
    }

    void clear() {
        holdings.clear();
        heldBySession.clear();
        open.clear();
        requests = 0;
        nameBytes = 0;
    }

    /** Puts a name back as a snapshot has it: the owner's request, then those that wait. */
    void restore(String name, long fence, List<Request> all) {
        if (holdings.containsKey(name)) {
            throw new IllegalStateException("the snapshot is damaged: '" + name + "' is held twice");
        }
        Holding held = hold(name, all.get(0), fence);
        all.subList(1, all.size()).forEach(request -> enqueue(held, request));
    }

    private Holding hold(String name, Request owner, long fence) {
        Holding held = new Holding(name, owner, fence);
        holdings.put(name, held);
        nameBytes += bytes(name);
        requests++;
        open.add(owner, name);
        countHeld(owner);
        return held;
    }

    private void enqueue(Holding held, Request request) {
        held.enqueue(request);
        requests++;
        open.add(request, held.name);
    }

    private void dequeue(Holding held, Request request) {
        if (!held.waiting.isEmpty() && held.waiting.remove(request)) {
            requests--;
            open.remove(request, held.name);
        }
    }

    private static int bytes(String name) {
        return name.getBytes(StandardCharsets.UTF_8).length;
    }

    private Holding holding(String name) {
        Holding held = holdings.get(name);
        if (held == null) {
            throw new AssertionError("nobody holds '" + name + "'");
        }
        return held;
    }

    private void pass(Holding held) {
        host.released(held.fence);
        requests--;
        open.remove(held.owner, held.name);
        heldBySession.computeIfPresent(held.owner.session, (session, count) -> count == 1 ? null : count - 1);
        if (held.waiting.isEmpty()) {
            holdings.remove(held.name);
            nameBytes -= bytes(held.name);
            return;
        }
        held.owner = next(held.waiting);
        held.waiting.remove(held.owner);
        held.fence = host.nextNumber();
        countHeld(held.owner);
        host.granted(held.owner, held.fence);
    }

    private void countHeld(Request owner) {
        heldBySession.merge(owner.session, 1, Integer::sum);
    }

    private Request next(Set<Request> waiting) {
        Request first = waiting.iterator().next();
        return spreads
                ? waiting.stream() // of equals, min answers the first
                        .min(Comparator.comparingInt(this::heldBy))
                        .orElse(first)
                : first;
    }
}
