package io.reactorraft.server.store;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.store.Change;
import io.reactorraft.coordination.internal.store.KeyFilter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.scheduler.Scheduler;

/**
 * Delivers the changes of a {@link KeyValueStore} to watchers. Each watcher gets every change under its prefix from a
 * given revision on, once, in order, and as fast as it requests them. A batch holds the changes that are there
 * already, and never waits for more.
 *
 * <p>A watcher that is up to date and has demand gets a change at once. A change costs nothing for watchers of other
 * prefixes. A watcher without demand keeps only its position, and reads from the history when it requests more. So slow
 * clients cannot fill the heap. Events that were emitted and not yet read count as {@link ClientBytes}, and a watcher
 * also waits if there is no room.
 *
 * <p>Changes that leave the history before a watcher has read them stay in the {@link Backlog}. A watcher is cut off, and
 * told where to resume, if its next change has left the backlog too, or if it needs the backlog and does not read.
 *
 * <p><b>Threads.</b> One worker does all the work, and signals the events. Any thread may call {@link #changed} and the
 * public methods.
 */
public final class Watches {

    /** The limit on open watches. Further watches are refused. */
    public static final int MAX_WATCHERS = 20_000;

    /** The limit on the watches of one client, so that a single client cannot use up all watches. */
    static final int MAX_OF_CLIENT = MAX_WATCHERS / 8 * 7;

    /** The time between two bookmarks of a quiet watch. */
    static final Duration BOOKMARK = Duration.ofSeconds(10);

    /** A watch resumes from its last bookmark, so bookmarks come about this often while the history turns over once. */
    private static final int BOOKMARKS_A_HISTORY = 10;

    /** Until the history is full, its length is not known. Up to this many changes then cause no early bookmark. */
    private static final int FEW_CHANGES = 1_000;

    /** The time between two sweeps, which check for lagging watchers and send bookmarks. */
    static final Duration SWEEP = Duration.ofSeconds(1);

    /** A watcher that was cut off, or that holds needed memory, fails if it reads nothing for this many sweeps. */
    static final int SWEEPS_AFTER_CUT = 10;

    /** A watcher that needs the backlog is cut off if it reads nothing for this many sweeps. */
    static final int SWEEPS_BEHIND_HISTORY = 60;

    /** One task handles at most this many changes, so that the worker's other tasks get their turn. */
    private static final int TURN = 1_000;

    /** With {@link Delivery#SLICED}, the connection copies at most so much of a large event at a time. */
    public static final int SLICE_BYTES = 16 << 10;

    /** How a client's connection sends a large event, which decides how much memory the event retains for that client. */
    public enum Delivery {
        /** The connection copies the whole event. */
        COPIED,
        /** The connection sends slices of the array that all watchers share, and waits for the socket after each slice. */
        SLICED
    }

    private final History history;
    private final Backlog backlog;
    private final EncodedChanges encoded = new EncodedChanges();
    private final Scheduler.Worker worker;
    private final PrefixIndex live = new PrefixIndex();
    private final Set<Watcher> watchers = new HashSet<>();
    private final WaitingWatchers waitingForRoom = new WaitingWatchers();
    private final LargeEvents largeEvents;
    private final Map<Object, Integer> byClient = new ConcurrentHashMap<>();
    private final ClientBytes clients;
    private final AtomicInteger count = new AtomicInteger();

    /** Whether a dispatch is already scheduled, so that many changes cause only one task. */
    private final AtomicBoolean woken = new AtomicBoolean();

    /** The last revision that was dispatched to the live watchers. */
    private long cursor;

    /** The history's counter of snapshot loads at the last dispatch. */
    private int loads;

    private int sweepsSinceBookmark;
    private long bookmarked; // the last revision at the last round of bookmarks

    /** Serves watches of the store on one worker of {@code scheduler}, until {@link #close} is called. */
    public Watches(KeyValueStore store, Scheduler scheduler, ClientBytes clients) {
        this.clients = clients;
        this.largeEvents = new LargeEvents(clients);
        this.history = store.history();
        this.backlog = new Backlog(Math.min(Backlog.MAX_BYTES, clients.limit()));
        history.dropInto(backlog);
        this.worker = scheduler.createWorker();
        store.onChange(this::changed);
        long millis = SWEEP.toMillis();
        worker.schedulePeriodically(this::sweep, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Ends the worker; watches get no further signal. */
    public void close() {
        worker.dispose();
    }

    private void post(Runnable task) {
        try {
            worker.schedule(task);
        } catch (RejectedExecutionException closed) {
            woken.set(true); // the worker is closed, so schedule no further dispatch
        }
    }

    /** Ends all open watches with this error. Any thread. */
    public void failAll(Throwable why) {
        post(() -> List.copyOf(watchers).stream()
                .filter(watcher -> !watcher.isOver())
                .forEach(watcher -> watcher.fail(why)));
    }

    public int count() {
        return count.get();
    }

    long backlogBytes() {
        return backlog.bytes();
    }

    /** Whether a new watch can begin at the revision {@code from}. */
    public boolean reaches(long from) {
        return from > history.compacted();
    }

    private void changed() {
        if (count.get() > 0 && woken.compareAndSet(false, true)) {
            post(this::dispatch);
        }
    }

    /**
     * Returns the changes of keys that begin with {@code prefix}, from the revision {@code from} on, or from now on if
     * {@code from} is 0. The first event is a bookmark.
     *
     * <p>Request one event at a time, after the client has read the previous event, because a request releases that
     * event's memory. The stream completes after {@link WatchEvent.Lagged}. It fails with
     * {@link RaftException.Overloaded} if too many watches are open.
     *
     * @param client an object that is equal for all watches of one client
     */
    public Flux<WatchEvent> watch(ByteString prefix, long from, Object client, Delivery delivery) {
        return watch(prefix, KeyFilter.ALL, from, client, delivery);
    }

    /** The same for only those keys that the filter shows. */
    public Flux<WatchEvent> watch(ByteString prefix, KeyFilter shown, long from, Object client, Delivery delivery) {
        return Flux.create(sink -> enter(prefix, shown, from, client, delivery, sink), FluxSink.OverflowStrategy.ERROR);
    }

    /** Fails with {@link RaftException.Overloaded} if the client can have no further watch. Any thread. */
    public void requireRoom(Object client) {
        requireRoom(count.get() + 1, byClient.getOrDefault(client, 0) + 1);
    }

    private static void requireRoom(int all, int ofClient) {
        if (all > MAX_WATCHERS || ofClient > MAX_OF_CLIENT) {
            String whose = all > MAX_WATCHERS ? MAX_WATCHERS + " watches" : MAX_OF_CLIENT + " watches of this address";
            throw new RaftException.Overloaded(
                    whose + " are open already: watch fewer prefixes, or on another node", SWEEP);
        }
    }

    private void leave(Object client) {
        count.decrementAndGet();
        byClient.computeIfPresent(client, (same, open) -> open == 1 ? null : Integer.valueOf(open - 1));
    }

    private void enter(
            ByteString prefix,
            KeyFilter shown,
            long from,
            Object client,
            Delivery delivery,
            FluxSink<WatchEvent> sink) {
        try {
            requireRoom(count.incrementAndGet(), byClient.merge(client, 1, Integer::sum));
        } catch (RaftException.Overloaded full) {
            leave(client);
            sink.error(full);
            return;
        }
        backlog.expectWatcher();
        long settled = history.settled();
        long next = from != 0 ? from : settled == History.LOADING ? Watcher.FROM_NOW_ON : settled + 1;
        Watcher watcher = new Watcher(
                prefix, shown, next, sink, clients.share(), delivery == Delivery.SLICED ? largeEvents : null);
        if (from != 0 && !reaches(from)) {
            watcher.cut(); // the backlog must not show a new watch what a compaction has removed
        }
        post(() -> {
            watchers.add(watcher);
            backlog.watcherArrived();
            drain(watcher);
        });
        // After the first task: if the subscriber has left already, this runs at once.
        sink.onDispose(() -> {
            leave(client);
            watcher.close();
            post(() -> {
                watcher.releaseLargeEvent();
                watchers.remove(watcher);
                waitingForRoom.remove(watcher);
                live.remove(watcher);
                drainWaiting();
            });
        });
        sink.onRequest(more -> post(() -> {
            watcher.releaseIfRead();
            drain(watcher);
            drainWaiting();
        }));
    }

    /** Serves the watchers that wait for memory, in order, as long as there is room. */
    private void drainWaiting() {
        boolean hasRoom = true;
        while (hasRoom && !waitingForRoom.isEmpty()) {
            hasRoom = drain(waitingForRoom.first());
        }
    }

    /** Lets the watcher catch up. Returns false if the watcher has to wait for memory. */
    private boolean drain(Watcher watcher) {
        boolean hasRoom = readOn(watcher);
        if (hasRoom) {
            waitingForRoom.remove(watcher);
        } else {
            waitingForRoom.add(watcher); // keeps the place that it may have already
        }
        return hasRoom;
    }

    /**
     * Emits a batch from the history if the watcher has demand, and continues in a later task. Returns false if there is no
     * memory for an event.
     */
    private boolean readOn(Watcher watcher) {
        if (watcher.isOver() || watcher.isLive()) {
            return true;
        }
        long last = history.settled(); // first, so that a change which is not there is known to be forgotten
        if (last == History.LOADING || !watcher.opened(last)) {
            return true;
        }
        if (watcher.isCut()) {
            if (watcher.hasDemand()) {
                watcher.end();
            }
            return true;
        }
        if (watcher.hasDemand() && !collect(watcher, last)) {
            return false;
        }
        watcher.emitBatch(encoded);
        if (watcher.next() > last) {
            goLive(watcher, last);
        } else {
            drainLater(watcher);
        }
        return true;
    }

    /** Without demand, the watcher's next request does this. */
    private void drainLater(Watcher watcher) {
        if (watcher.hasDemand()) {
            post(() -> drain(watcher));
        }
    }

    /** Advances the watcher by one batch or one turn. Returns false if there is no memory even for one change. */
    private boolean collect(Watcher watcher, long last) {
        for (int looked = 0; looked < TURN && watcher.next() <= last; looked++) {
            Change change = changeAt(watcher.next());
            if (change == null) {
                if (history.settled() != History.LOADING) {
                    watcher.cut();
                }
                return true;
            }
            if (!watcher.wants(change)) {
                watcher.pass(change.revision());
            } else if (!watcher.collect(change, clients.roomForBatch(count.get()), this::changeAt)) {
                return watcher.hasBatch();
            }
        }
        return true;
    }

    private @Nullable Change changeAt(long revision) {
        History.Moment moment = history.at(revision);
        return moment == null ? backlog.at(revision) : moment.change();
    }

    /**
     * Adds the watcher to the live watchers, to which new changes are pushed. It may be ahead of the cursor, so a
     * dispatch skips the changes that it has seen.
     */
    private void goLive(Watcher watcher, long last) {
        if (live.isEmpty()) {
            cursor = Math.min(last, watcher.next() - 1);
        }
        watcher.goLive();
        live.add(watcher);
    }

    /** Pushes new changes to the watchers that are up to date. */
    private void dispatch() {
        woken.set(false);
        int loadsNow = history.loads();
        long last = history.settled();
        if (last == History.LOADING) {
            return; // the store tells once the snapshot is loaded
        }
        if (loadsNow != loads) {
            loads = loadsNow;
            restart();
            watchers.forEach(watcher -> post(() -> drain(watcher))); // those, too, that asked meanwhile
            return;
        }
        List<Watcher> served = new ArrayList<>();
        collectForLive(last, served);
        for (Watcher watcher : served) {
            watcher.emitBatch(encoded);
            if (!watcher.isLive()) {
                drainLater(watcher);
            }
        }
    }

    /** Advances the cursor by one turn, and adds the watchers of its changes to {@code served}. */
    private void collectForLive(long last, List<Watcher> served) {
        for (int looked = 0; cursor < last && !live.isEmpty(); looked++) {
            if (looked == TURN) {
                changed();
                return;
            }
            Change change = changeAt(cursor + 1);
            if (change == null) {
                restart();
                return;
            }
            cursor++;
            offer(change, served);
        }
        cursor = last;
    }

    private void offer(Change change, List<Watcher> served) {
        for (Watcher watcher : live.under(change.key())) {
            if (change.revision() < watcher.next() || watcher.isOver() || !watcher.wants(change)) {
                continue;
            }
            if (!watcher.hasBatch()) {
                served.add(watcher);
            }
            if (!watcher.collect(change, clients.roomForBatch(count.get()), this::changeAt)) {
                live.remove(watcher);
                watcher.fallBehind(change.revision());
            }
        }
    }

    /**
     * Makes all live watchers read from the history again, after a snapshot was loaded or the cursor's next change was
     * compacted. Each watcher then finds out whether it can go on.
     */
    private void restart() {
        for (Watcher watcher : live.all()) {
            live.remove(watcher);
            watcher.fallBehind(Math.max(watcher.next(), cursor + 1));
            post(() -> drain(watcher));
        }
        cursor = history.last();
    }

    private boolean historyMovesFast() {
        long changes = history.last() - bookmarked;
        long length = history.last() - history.compacted();
        return changes * BOOKMARKS_A_HISTORY > length && (history.compacted() > 0 || changes > FEW_CHANGES);
    }

    private void sweep() {
        if (history.settled() == History.LOADING) {
            return; // the history is incomplete while a snapshot is loaded
        }
        boolean bookmarks = ++sweepsSinceBookmark * SWEEP.toMillis() >= BOOKMARK.toMillis() || historyMovesFast();
        if (bookmarks) {
            sweepsSinceBookmark = 0;
            bookmarked = history.last();
            encoded.clear(); // or a quiet store would keep deleted values here
        }
        drainWaiting(); // requests may have made room
        clients.setWanted(!waitingForRoom.isEmpty());
        for (Watcher watcher : List.copyOf(watchers)) {
            if (!waitingForRoom.isEmpty() && watcher.sweepUnread(SWEEPS_AFTER_CUT)) {
                continue;
            }
            if (watcher.isCut()) {
                watcher.sweepCut(SWEEPS_AFTER_CUT);
            } else if (isLost(watcher)) {
                watcher.cut();
                drain(watcher);
            } else if (bookmarks && watcher.isLive() && watcher.hasDemand()) {
                watcher.bookmark(Math.max(cursor, watcher.next() - 1));
            }
        }
        backlog.releaseBefore(earliestNeeded());
    }

    private boolean isLost(Watcher watcher) {
        if (watcher.isLive() || watcher.next() == Watcher.FROM_NOW_ON || reaches(watcher.next())) {
            return false;
        }
        return backlog.at(watcher.next()) == null || watcher.sweepBehindHistory(SWEEPS_BEHIND_HISTORY);
    }

    private long earliestNeeded() {
        return watchers.stream()
                .filter(watcher -> !watcher.isCut())
                .mapToLong(watcher -> watcher.isLive() ? cursor + 1 : watcher.next())
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
