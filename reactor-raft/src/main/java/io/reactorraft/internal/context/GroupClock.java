package io.reactorraft.internal.context;

import io.reactorraft.Alarm;
import io.reactorraft.Peer;
import io.reactorraft.replicated.RuntimeState;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The time for new entries, by the clocks of most voters, so that one wrong clock does not decide the time of the log.
 * That time never falls by itself.
 *
 * <p>The transport's probes tell how far the peers' clocks are from this node's. This class keeps them relative to the
 * monotonic clock, because this node's own clock may be set at any moment.
 *
 * <p><b>Threads.</b> Loop only, but for {@link #estimate}.
 */
public final class GroupClock {

    /** Clocks that are no further apart count as equal. */
    static final Duration TOLERANCE = Duration.ofSeconds(10);

    /** A new leader waits this long for the clocks of most voters. Then it takes its own: some transports tell no clocks. */
    static final Duration FIRST_PROBES = Duration.ofSeconds(10);

    /** After this time an answer of a peer counts as a new one, though it equals the last one before this clock was set. */
    public static final Duration NEXT_PROBES = Duration.ofMinutes(1);

    /** The log's time is set back once it has been ahead for this long. A clock may be wrong for a while after a boot. */
    public static final Duration SET_BACK_AFTER = Duration.ofSeconds(30);

    /** A clock that moves by more than this between two updates was set. */
    private static final long JUMP_MILLIS = 1_000;

    private static final long NEVER = Long.MIN_VALUE / 4;
    private static final long UNKNOWN = Long.MAX_VALUE / 4;

    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final LongSupplier logMillis;
    private final Map<String, Long> peers = new HashMap<>();
    private final Map<String, Measured> outdated = new HashMap<>();
    private long outdatedSince;
    private @Nullable Long own;
    private volatile Range reached = new Range(NEVER, UNKNOWN);
    private volatile Range passed = new Range(NEVER, UNKNOWN);
    private volatile boolean areMostKnown = true;
    private @Nullable Long ledSince;
    private long logMillisThen;
    private @Nullable Long aheadSince;
    private List<Alarm> alarms = List.of();

    /**
     * The clock skew and round-trip time that one probe of a peer has measured. The next answer rarely takes equally
     * long, to the nanosecond.
     */
    private record Measured(Duration skew, @Nullable Duration roundTrip) {}

    /** The times that the peers' clocks allow. This node's clock decides in between. All relative to the monotonic clock. */
    private record Range(long lowest, long highest) {
        long nearest(long time) {
            return Math.max(lowest, Math.min(highest, time));
        }
    }

    /**
     * A clock that knows no peers.
     *
     * @param logMillis the time of the entries applied so far
     */
    public GroupClock(InstantSource clock, LongSupplier nanoTime, LongSupplier logMillis) {
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.logMillis = logMillis;
    }

    private long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong());
    }

    /** Compares the clocks of the voters. Called now and then. */
    public void update(Collection<Peer> all, Set<String> voters, boolean leads) {
        long now = monotonicMillis();
        long here = clock.millis() - now;
        boolean wasSet = own != null && Math.abs(here - own) > JUMP_MILLIS;
        own = here;
        if (wasSet || now - outdatedSince > NEXT_PROBES.toMillis()) {
            outdated.clear();
            outdatedSince = now;
        }
        peers.keySet().retainAll(voters);
        for (Peer peer : all) {
            if (voters.contains(peer.member().id())) {
                hear(peer, here, wasSet);
            }
        }
        compare(voters.size() / 2 + 1);
        if (!leads) {
            ledSince = null;
        }
        if (wasSet) {
            aheadSince = null;
        }
        judge(now);
    }

    /**
     * Takes in how far the peer's clock is ahead. An answer from before this node's clock was set does not count. The clock of a
     * peer that cannot be reached goes on as it was: a leader that loses its connections must not turn to its own clock.
     */
    private void hear(Peer peer, long here, boolean wasSet) {
        String id = peer.member().id();
        Peer.Contact contact = peer.contact();
        Duration skew = contact == null || !contact.reachable() ? null : contact.clockSkew();
        if (contact == null || skew == null) {
            return;
        }
        Measured measured = new Measured(skew, contact.roundTrip());
        if (wasSet) {
            outdated.put(id, measured);
        } else if (!measured.equals(outdated.get(id))) {
            peers.put(id, here + skew.toMillis());
        }
    }

    private void compare(int quorum) {
        long[] known =
                peers.values().stream().mapToLong(Long::longValue).sorted().toArray();
        areMostKnown = known.length + 1 >= quorum;
        reached = new Range(fromTheLatest(known, quorum), fromTheLatest(known, quorum - 1));
        passed = areMostKnown
                ? new Range(fromTheEarliest(known, quorum - 1), fromTheEarliest(known, quorum))
                : new Range(UNKNOWN, UNKNOWN);
    }

    private static long fromTheLatest(long[] known, int place) {
        return place == 0 ? UNKNOWN : place > known.length ? NEVER : known[known.length - place];
    }

    private static long fromTheEarliest(long[] known, int place) {
        return place == 0 ? NEVER : place > known.length ? UNKNOWN : known[place - 1];
    }

    /** The time for an entry that this node appends as the leader: its own clock's, unless most voters contradict that. */
    public long stamp() {
        long here = clock.millis();
        long now = monotonicMillis();
        if (ledSince == null) {
            ledSince = now;
            logMillisThen = logMillis.getAsLong();
        }
        long passedSince = now - ledSince;
        long continued = logMillisThen == 0 ? NEVER : logMillisThen + passedSince; // the log's time, had it gone on
        long agreed = here;
        if (areMostKnown) {
            agreed = byMostClocks(here, now);
            agreed = agreed < here ? Math.min(here, Math.max(agreed, continued)) : agreed;
        } else if (logMillisThen > 0 && passedSince < FIRST_PROBES.toMillis()) {
            agreed = Math.min(here, continued);
        }
        return Math.abs(agreed - here) <= TOLERANCE.toMillis() ? here : agreed;
    }

    /**
     * The latest time that most clocks have reached. If only two of three clocks are known, that is the time of the earlier clock. But a
     * clock that is far behind the log is the wrong one of the two, so the later clock decides then.
     */
    private long byMostClocks(long here, long now) {
        long earlier = reached.nearest(here - now) + now;
        Range later = passed;
        boolean isBehindTheLog = logMillis.getAsLong() - earlier > RuntimeState.MAX_AHEAD_MILLIS;
        return isBehindTheLog && later.lowest != UNKNOWN ? later.nearest(here - now) + now : earlier;
    }

    /**
     * The time to which the log's is set back. Later entries are stamped from there on. Where the clocks of most voters are no
     * longer known, it is the time of any other entry, and sets nothing back.
     */
    public long corrected() {
        if (!areMostKnown) {
            return stamp();
        }
        long now = monotonicMillis();
        ledSince = now;
        logMillisThen = passed.nearest(clock.millis() - now) + now;
        return logMillisThen;
    }

    /** About the time that an entry would have now, whoever leads. Any thread. */
    public Instant estimate() {
        long here = clock.millis();
        long now = monotonicMillis();
        long agreed = areMostKnown ? byMostClocks(here, now) : here;
        long time = Math.abs(agreed - here) <= TOLERANCE.toMillis() ? here : agreed;
        return Instant.ofEpochMilli(Math.max(time, logMillis.getAsLong()));
    }

    private long aheadMillis(long now) {
        return logMillis.getAsLong() - passed.nearest(own == null ? 0 : own) - now;
    }

    private void judge(long now) {
        long aheadMillis = aheadMillis(now);
        if (aheadMillis <= RuntimeState.MAX_AHEAD_MILLIS) {
            aheadSince = null;
            alarms = List.of();
            return;
        }
        aheadSince = aheadSince == null ? (Long) now : aheadSince;
        Duration ahead = Duration.ofSeconds(aheadMillis / 1_000);
        alarms = List.of(new Alarm(
                Alarm.Kind.TIME_AHEAD,
                "the time of the log is " + ahead
                        + " ahead of the clocks of most voters, and stands still until they reach it:"
                        + " sessions do not expire, and whatever else goes by the log's time waits. Set the clocks right. Then the"
                        + " group sets its time back by itself, about " + SET_BACK_AFTER.toSeconds()
                        + " s after a majority of the voters has the right time"));
    }

    /** The alarm, while it is raised. */
    public List<Alarm> alarms() {
        return alarms;
    }

    /** Whether the log's time has been ahead for long enough to be set back. */
    public boolean isLogToBeSetBack() {
        long now = monotonicMillis();
        return aheadSince != null
                && now - aheadSince >= SET_BACK_AFTER.toMillis()
                && aheadMillis(now) > RuntimeState.MAX_AHEAD_MILLIS; // it may have been set back since the last update
    }
}
