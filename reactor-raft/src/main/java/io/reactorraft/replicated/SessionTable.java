package io.reactorraft.replicated;

import io.reactorraft.proto.Session;
import io.reactorraft.proto.SessionOutcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The open sessions and the outcomes of their latest commands, so that a command that is proposed again is not applied
 * again (§8).
 *
 * <p>It is a function of the log: times are those of the entries, and limits are replicated settings. A session ends
 * when it is closed, or when it was not used for longer than the timeout. A session keeps at most {@link #MAX_OUTCOMES}
 * outcomes. If all outcomes take more than {@link #MAX_OUTCOME_BYTES}, the sessions that were used least recently end.
 *
 * <p><b>Threads.</b> Apply thread only.
 */
public final class SessionTable {

    /** Outcomes that one session keeps, and commands that its caller may have in question. */
    public static final int MAX_OUTCOMES = 256;

    /** Bytes of outcomes that all sessions together may keep. */
    public static final long MAX_OUTCOME_BYTES = 64L << 20;

    private final LinkedHashMap<Long, Open> sessions = new LinkedHashMap<>(); // the least recently used first
    private long outcomeBytes;

    private static final class Open {
        long lastUsedMillis;
        long lastSequence;
        long settled;
        final ArrayDeque<SessionOutcome> outcomes = new ArrayDeque<>();

        /** The sequences of the outcomes whose result is lost. A mark in the outcome would change its size, which decides when sessions end. */
        final List<Long> lostResults = new ArrayList<>();
    }

    /** The status of a command in its session before the command is applied. */
    public enum Standing {
        /** It has to be applied. */
        FRESH,
        /** It was applied before: {@link #outcome} has the result. */
        KNOWN,
        /** The session is over, or its outcome was forgotten. */
        EXPIRED
    }

    public int size() {
        return sessions.size();
    }

    /** Ends sessions that nobody has used for longer than the timeout. */
    public void expire(long nowMillis, long timeoutMillis) {
        if (sessions.isEmpty()) {
            return; // called for each entry
        }
        for (Iterator<Open> each = sessions.values().iterator(); each.hasNext(); ) {
            Open session = each.next();
            if (nowMillis - session.lastUsedMillis <= timeoutMillis) {
                return;
            }
            forget(session);
            each.remove();
        }
    }

    /** The log's time was set back: no session was used later than now. */
    public void setBack(long nowMillis) {
        sessions.values().forEach(each -> each.lastUsedMillis = Math.min(each.lastUsedMillis, nowMillis));
    }

    /** Opens a session, whose id is the index of the entry. False if there are too many. */
    public boolean open(long id, long nowMillis, int maxSessions) {
        if (sessions.size() >= maxSessions) {
            return false;
        }
        Open session = new Open();
        session.lastUsedMillis = nowMillis;
        sessions.put(id, session);
        return true;
    }

    public void close(long id) {
        Open session = sessions.remove(id);
        if (session != null) {
            forget(session);
        }
    }

    private void forget(Open session) {
        session.outcomes.forEach(each -> outcomeBytes -= each.getSerializedSize());
        session.outcomes.clear();
    }

    /** Uses a session. The caller knows the outcomes of all sequences up to {@code settled}. */
    public Standing use(long id, long sequence, long settled, long nowMillis) {
        Open session = sessions.remove(id);
        if (session == null) {
            return Standing.EXPIRED;
        }
        sessions.put(id, session);
        session.lastUsedMillis = Math.max(session.lastUsedMillis, nowMillis);
        session.settled = Math.max(session.settled, settled);
        dropSettled(session);
        if (outcome(session, sequence) != null) {
            return Standing.KNOWN;
        }
        return sequence <= session.settled ? Standing.EXPIRED : Standing.FRESH;
    }

    private void dropSettled(Open session) {
        session.lostResults.removeIf(sequence -> sequence <= session.settled);
        session.outcomes.removeIf(each -> {
            boolean gone = each.getSequence() <= session.settled;
            if (gone) {
                outcomeBytes -= each.getSerializedSize();
            }
            return gone;
        });
    }

    /** The outcome of a command; null if it is not known. */
    @Nullable
    public SessionOutcome outcome(long id, long sequence) {
        Open session = sessions.get(id);
        return session == null ? null : outcome(session, sequence);
    }

    private static @Nullable SessionOutcome outcome(Open session, long sequence) {
        for (SessionOutcome each : session.outcomes) {
            if (each.getSequence() == sequence) {
                return each;
            }
        }
        return null;
    }

    /** Keeps the outcome of a command that {@link #use} called fresh. */
    public void keep(long id, SessionOutcome outcome) {
        Open session = sessions.get(id);
        if (session == null) {
            return;
        }
        session.lastSequence = Math.max(session.lastSequence, outcome.getSequence());
        session.settled = Math.max(session.settled, session.lastSequence - MAX_OUTCOMES);
        dropSettled(session);
        session.outcomes.add(outcome);
        outcomeBytes += outcome.getSerializedSize();
        Iterator<Map.Entry<Long, Open>> eldest = sessions.entrySet().iterator();
        while (outcomeBytes > MAX_OUTCOME_BYTES && eldest.hasNext()) {
            Map.Entry<Long, Open> victim = eldest.next();
            if (victim.getKey() != id) {
                forget(victim.getValue());
                eldest.remove();
            }
        }
    }

    /** Notes that the outcome that was just kept lacks its result, because that could not be encoded. */
    public void loseResult(long id, long sequence) {
        Open session = sessions.get(id);
        if (session != null) {
            session.lostResults.add(sequence);
        }
    }

    /** Tells a lost result from a result that was null. A snapshot that release 0.7 has written does not know the difference. */
    public boolean isResultLost(long id, long sequence) {
        Open session = sessions.get(id);
        return session != null && session.lostResults.contains(sequence);
    }

    /** Everything, for a snapshot. */
    public List<Session> capture() {
        List<Session> all = new ArrayList<>(sessions.size());
        sessions.forEach((id, session) -> all.add(Session.newBuilder()
                .setId(id)
                .setLastUsedMillis(session.lastUsedMillis)
                .setLastSequence(session.lastSequence)
                .setSettled(session.settled)
                .addAllOutcomes(session.outcomes)
                .addAllLostResults(session.lostResults)
                .build()));
        return all;
    }

    /** Replaces all sessions by those of a snapshot. */
    public void restore(List<Session> captured) {
        sessions.clear();
        outcomeBytes = 0;
        for (Session each : captured) {
            Open session = new Open();
            session.lastUsedMillis = each.getLastUsedMillis();
            session.lastSequence = each.getLastSequence();
            session.settled = each.getSettled();
            session.outcomes.addAll(each.getOutcomesList());
            session.lostResults.addAll(each.getLostResultsList());
            each.getOutcomesList().forEach(outcome -> outcomeBytes += outcome.getSerializedSize());
            sessions.put(each.getId(), session);
        }
    }
}
