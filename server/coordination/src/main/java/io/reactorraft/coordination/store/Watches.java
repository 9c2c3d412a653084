package io.reactorraft.coordination.store;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.scheduler.Scheduler;

/**
 * Tells watchers of changes: each of every one under its prefix from a revision on, once, in order, as fast as it asks.
 *
 * <p>A watcher that is up to date and asks for more is told at once; a change costs those under other prefixes nothing. One
 * that does not ask is left alone and reads the history once it asks again, so that it holds no memory but its place there.
 * What was told and is not read yet counts as {@link ClientBytes}. Those for whom there is no room wait, like those who do not ask.
 * Whoever was up to date and is then {@link #MAX_LAG} revisions behind, or further behind than the history reaches, is cut
 * off and told where to resume.
 *
 * <p><b>Threads.</b> All of it happens on one worker; events are signalled there. Only {@link #changed}, {@link #watch} and
 * {@link #count} may be called on any thread.
 */
public final class Watches {

    /** How many revisions a watcher that was up to date may fall behind. */
    public static final long MAX_LAG = 10_000;

    /** More at once are refused. */
    public static final int MAX_WATCHERS = 20_000;

    /** Of one client, so that it cannot take all places. */
    static final int MAX_OF_CLIENT = MAX_WATCHERS / 8 * 7;

    /** The time between two bookmarks of a quiet watch. */
    static final Duration BOOKMARK = Duration.ofSeconds(10);

    /** A watch resumes from its last bookmark, so bookmarks come about this often while the history turns over once. */
    private static final int BOOKMARKS_A_HISTORY = 10;

    /** Until the history is full, its length is not known. So many changes then bring no early bookmark. */
    private static final int FEW_CHANGES = 1_000;

    /** The time between two looks at those who lag. */
    static final Duration SWEEP = Duration.ofSeconds(1);

    /** One who was cut off and reads nothing for so many sweeps loses the connection. */
    static final int SWEEPS_AFTER_CUT = 10;

    /** So many changes are looked at before others get their turn. */
    private static final int TURN = 1_000;

    private final History history;
    private final Scheduler.Worker worker;
    private final PrefixIndex live = new PrefixIndex();
    private final Set<Watcher> watchers = new HashSet<>();
    private final Set<Watcher> waitingForRoom = new LinkedHashSet<>();
    private final Map<Object, Integer> byClient = new ConcurrentHashMap<>();
    private final ClientBytes clients;
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicBoolean woken = new AtomicBoolean();
    private long cursor;
    private int loads;
    private int sweepsSinceBookmark;
    private long bookmarked; // the last revision at the last round of bookmarks

    /** Of the changes of this store, on one worker of {@code scheduler}, until {@link #close}. */
    public Watches(KeyValueStore store, Scheduler scheduler, ClientBytes clients) {
        this.clients = clients;
        this.history = store.history();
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
            woken.set(true); // closed: nobody is told anything any more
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

    /** Whether changes from {@code from} on are still all there. */
    public boolean reaches(long from) {
        return from > history.compacted();
    }

    private void changed() {
        if (count.get() > 0 && woken.compareAndSet(false, true)) {
            post(this::dispatch);
        }
    }

    /**
     * Changes of keys that begin with {@code prefix}, from the revision {@code from} on; 0: from now on. A bookmark first.
     *
     * <p>Ask for one event at a time, once the one before is read: it is no more counted then. Completes behind {@link
     * WatchEvent.Lagged}. Errors: {@link RaftException.Overloaded} where too many watch.
     *
     * @param client equal for watches of one client
     */
    public Flux<WatchEvent> watch(ByteString prefix, long from, Object client) {
        return Flux.create(sink -> enter(prefix, from, client, sink), FluxSink.OverflowStrategy.ERROR);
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

    private void enter(ByteString prefix, long from, Object client, FluxSink<WatchEvent> sink) {
        try {
            requireRoom(count.incrementAndGet(), byClient.merge(client, 1, Integer::sum));
        } catch (RaftException.Overloaded full) {
            leave(client);
            sink.error(full);
            return;
        }
        long settled = history.settled();
        long next = from != 0 ? from : settled == History.LOADING ? Watcher.FROM_NOW_ON : settled + 1;
        Watcher watcher = new Watcher(prefix, next, sink, clients.share());
        post(() -> {
            watchers.add(watcher);
            drain(watcher);
        });
        // After the first task: if the subscriber has left already, this runs at once.
        sink.onDispose(() -> {
            leave(client);
            watcher.close();
            post(() -> {
                watchers.remove(watcher);
                waitingForRoom.remove(watcher);
                live.remove(watcher);
                drainWaiting();
            });
        });
        sink.onRequest(more -> post(() -> {
            watcher.markRead();
            drain(watcher);
            drainWaiting();
        }));
    }

    /** Tells those that wait for room, in turn, as long as there is some. */
    private void drainWaiting() {
        boolean hasRoom = true;
        while (hasRoom && !waitingForRoom.isEmpty()) {
            hasRoom = drain(waitingForRoom.iterator().next());
        }
    }

    /** Has the watcher read on. Answers false if it now waits for room. */
    private boolean drain(Watcher watcher) {
        boolean hasRoom = readOn(watcher);
        if (hasRoom) {
            waitingForRoom.remove(watcher);
        } else {
            waitingForRoom.add(watcher); // keeps the place that it may have already
        }
        return hasRoom;
    }

    /** Tells what the watcher asked for, from the history, until it is up to date. Answers false if there is no room. */
    private boolean readOn(Watcher watcher) {
        if (watcher.isOver() || watcher.isLive()) {
            return true;
        }
        for (int looked = 0; looked < TURN; looked++) {
            long last = history.settled(); // first, so that a change which is not there is known to be forgotten
            if (last == History.LOADING || !watcher.opened(last)) {
                return true;
            }
            if (!watcher.isCut() && watcher.next() > last) {
                goLive(watcher, last);
                return true;
            }
            if (!watcher.hasDemand()) {
                return true;
            }
            if (watcher.isCut()) {
                watcher.end();
                return true;
            }
            if (!lookAt(watcher)) {
                return false;
            }
        }
        post(() -> drain(watcher));
        return true;
    }

    /** Answers false if there is no room for the next change. */
    private boolean lookAt(Watcher watcher) {
        History.Moment moment = history.at(watcher.next());
        if (moment == null) {
            if (history.settled() != History.LOADING) {
                watcher.cut();
            }
            return true;
        }
        Change change = moment.change();
        boolean isWatched = change.key().startsWith(watcher.prefix());
        if (isWatched && !watcher.hasRoomFor(change)) {
            return false;
        }
        watcher.pass(change.revision());
        if (isWatched) {
            watcher.tell(change);
        }
        return true;
    }

    /** From here on changes come by themselves; those that others have yet to be told of too. */
    private void goLive(Watcher watcher, long last) {
        if (live.isEmpty()) {
            cursor = Math.min(last, watcher.next() - 1);
        }
        watcher.goLive();
        live.add(watcher);
    }

    /** Tells those who are up to date of what is new. */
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
        for (int looked = 0; cursor < last && !live.isEmpty(); looked++) {
            if (looked == TURN) {
                changed();
                return;
            }
            History.Moment moment = history.at(cursor + 1);
            if (moment == null) {
                restart();
                return;
            }
            cursor++;
            dispatch(moment.change());
        }
        cursor = last;
    }

    private void dispatch(Change change) {
        for (Watcher watcher : live.under(change.key())) {
            if (change.revision() < watcher.next() || watcher.isOver()) {
                continue;
            }
            boolean asks = watcher.hasDemand();
            if (asks && watcher.hasRoomFor(change)) {
                watcher.pass(change.revision());
                watcher.tell(change);
            } else {
                live.remove(watcher);
                watcher.fallBehind(change.revision());
                if (asks) {
                    waitingForRoom.add(watcher);
                }
            }
        }
    }

    /** Everybody looks for himself how far he is: behind what is forgotten, or ahead of what is there. */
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
            return; // nobody can be told anything
        }
        boolean bookmarks = ++sweepsSinceBookmark * SWEEP.toMillis() >= BOOKMARK.toMillis() || historyMovesFast();
        if (bookmarks) {
            sweepsSinceBookmark = 0;
            bookmarked = history.last();
        }
        drainWaiting(); // requests may have made room
        for (Watcher watcher : List.copyOf(watchers)) {
            if (!waitingForRoom.isEmpty() && watcher.sweepUnread(SWEEPS_AFTER_CUT)) {
                continue;
            }
            if (watcher.isCut()) {
                watcher.sweepCut(SWEEPS_AFTER_CUT);
            } else if (watcher.lags(history.last(), MAX_LAG)) {
                watcher.cut();
                drain(watcher);
            } else if (bookmarks && watcher.isLive() && watcher.hasDemand()) {
                watcher.bookmark(Math.max(cursor, watcher.next() - 1));
            }
        }
    }
}
