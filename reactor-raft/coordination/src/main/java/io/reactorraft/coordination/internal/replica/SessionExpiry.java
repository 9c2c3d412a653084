package io.reactorraft.coordination.internal.replica;

import io.reactorraft.Consistency;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Command;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;

/**
 * Ends the sessions of processes that are gone. The leader does it once it has seen no heartbeat for the session's time, by its own
 * monotonic clock, and begins to count anew with each leadership. It names the last heartbeat that it saw, so a session whose next one has
 * come lives on, however late the leader's word arrives.
 *
 * <p>Every member does the same after twice that time, whoever led meanwhile. So nothing is held for ever while leaders keep changing, or
 * while a program leads that does not use locks. The leader notes a long silence in the log, so that a restart does not lose the count.
 */
final class SessionExpiry {
    /** The number of polls within the time of one session. */
    private static final int POLLS = 15;

    /** No session outlives so many times its time without a heartbeat. */
    private static final int MAX_SILENCE = 2;

    private final Group group;
    private final Workers workers;
    private final Duration sessionTime;
    private final Disposable.Swap running = Disposables.swap();
    private final Map<Long, Seen> sessions = new HashMap<>();
    private final Set<Long> ending = new HashSet<>();
    private final Set<Long> noting = new HashSet<>();
    private boolean led;
    private long ledSince;

    /** A heartbeat, and a moment at which it had certainly come. */
    private static final class Seen {
        private final long beat;
        private final long since;

        /** The longest silence that this member has asked the group to note, in nanoseconds. */
        private long proposed;

        Seen(long beat, long since) {
            this.beat = beat;
            this.since = since;
        }
    }

    /** The latest heartbeat of a session, and the silence after it that the log has noted. */
    record Beat(long number, int sessionMillis, int silentMillis, boolean isRevoked) {}

    SessionExpiry(Group group, Workers workers, Duration sessionTime) {
        this.group = group;
        this.workers = workers;
        this.sessionTime = sessionTime;
    }

    void start() {
        Duration pause = sessionTime.dividedBy(POLLS);
        running.update(Flux.interval(pause, pause, workers.owner())
                .onBackpressureDrop()
                .concatMap(
                        poll -> group.read(Consistency.STALE, SessionExpiry::beats)
                                .onErrorComplete() // it fails while this replica has halted
                                .publishOn(workers.owner()),
                        1)
                .subscribe(this::judge));
    }

    void end() {
        running.dispose();
    }

    private static Map<Long, Beat> beats(CoordinationState state) {
        Map<Long, Beat> beats = new HashMap<>();
        state.sessions()
                .forEach((id, session) -> beats.put(
                        id,
                        new Beat(
                                session.beat(),
                                session.millis(),
                                session.silentMillis(),
                                !state.owners().lives(id))));
        return beats;
    }

    private void judge(Map<Long, Beat> beats) {
        long now = workers.nanoTime().getAsLong();
        boolean leads = group.leads();
        if (leads && !led) {
            ledSince = now;
        }
        led = leads;
        sessions.keySet().retainAll(beats.keySet());
        beats.forEach((id, beat) -> judge(id, beat, now));
    }

    private void judge(long id, Beat beat, long now) {
        long noted = TimeUnit.MILLISECONDS.toNanos(beat.silentMillis);
        Seen seen = sessions.get(id);
        if (seen == null || seen.beat != beat.number || now - seen.since < noted) {
            seen = new Seen(beat.number, now - noted);
            sessions.put(id, seen);
        }
        long silent = now - seen.since;
        long time = TimeUnit.MILLISECONDS.toNanos(beat.sessionMillis);
        // A new leader gives a client time to reach it. That is of no use once a lock was freed, since no heartbeat
        // counts any more.
        if (silent >= (beat.isRevoked ? 1 : MAX_SILENCE) * time || (led && Math.min(silent, now - ledSince) >= time)) {
            propose(ending, id, Commands.end(id, beat.number));
        } else if (led && silent - Math.max(noted, seen.proposed) >= time / 2) {
            seen.proposed = silent; // version 1 notes nothing, and is not asked at every poll
            propose(noting, id, Commands.silence(id, beat.number, (int) TimeUnit.NANOSECONDS.toMillis(silent)));
        }
    }

    /** Asks once at a time for a session, however long the group takes to answer. */
    private void propose(Set<Long> underWay, long id, Command command) {
        if (underWay.add(id)) {
            group.propose(command)
                    .publishOn(workers.owner())
                    .doFinally(end -> underWay.remove(id))
                    .subscribe(done -> {}, tryAgain -> {});
        }
    }
}
