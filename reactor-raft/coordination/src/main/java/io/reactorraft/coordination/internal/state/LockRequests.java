package io.reactorraft.coordination.internal.state;

import static io.reactorraft.coordination.internal.state.Results.answer;
import static io.reactorraft.coordination.internal.state.Results.done;
import static io.reactorraft.coordination.internal.state.Results.refused;

import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.internal.state.LockTable.Request;
import io.reactorraft.coordination.proto.Acquire;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.Release;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.proto.Result.Outcome;
import io.reactorraft.coordination.proto.Result.Reason;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Applies the commands that acquire and release locks and leaderships, and checks their request numbers. */
final class LockRequests {
    private static final List<Kind> KINDS = List.of(Kind.LOCK, Kind.LEADERSHIP);

    private final Map<Long, OwnerSession> sessions;
    private final Function<Kind, LockTable> tables;
    private final List<StateListener> listeners;

    LockRequests(Map<Long, OwnerSession> sessions, Function<Kind, LockTable> tables, List<StateListener> listeners) {
        this.sessions = sessions;
        this.tables = tables;
        this.listeners = listeners;
    }

    Result acquire(Acquire acquire, Rules rules) {
        Commands.requireLength("the name of a " + word(acquire.getKind()), acquire.getName());
        OwnerSession session = sessions.get(acquire.getSession());
        if (session == null || session.isRevoked()) {
            return answer(Outcome.NO_SESSION, 0);
        }
        if (session.closed().contains(acquire.getRequest())) {
            return refused(Reason.OVER, rules);
        }
        LockTable names = tables.apply(acquire.getKind());
        Request request = new Request(session.id(), acquire.getRequest());
        String mistake = whyNotAcquire(session, acquire, rules);
        if (mistake != null) {
            return Results.mistake(mistake);
        }
        long fence = names.acquire(request, acquire.getName(), !acquire.getIfFree());
        markUsed(session, request.number(), rules);
        if (fence != 0) {
            changed(acquire.getKind());
            return done(fence);
        }
        if (acquire.getIfFree()) {
            names.release(request, acquire.getName()); // it may have waited before
            close(session, request.number(), rules);
            listeners.forEach(each -> each.closed(request)); // it may still wait on another member
            return refused(Reason.TAKEN, rules);
        }
        changed(acquire.getKind()); // the owner of a job may move it to this session
        return answer(Outcome.WAITING, 0);
    }

    Result release(Release release, Rules rules) {
        OwnerSession session = sessions.get(release.getSession());
        if (session == null) {
            return answer(Outcome.NO_SESSION, 0);
        }
        String mistake = whyNotRelease(release, rules);
        if (mistake != null) {
            return Results.mistake(mistake);
        }
        close(session, release.getRequest(), rules); // first, since version 1 may refuse
        Request request = new Request(session.id(), release.getRequest());
        tables.apply(release.getKind()).release(request, release.getName());
        listeners.forEach(each -> each.closed(request));
        changed(release.getKind());
        return done(0);
    }

    /** What is wrong with the number; null: nothing. */
    private @Nullable String whyNotAcquire(OwnerSession session, Acquire acquire, Rules rules) {
        if (rules == Rules.FIRST) {
            return null;
        }
        String other = otherName(new Request(session.id(), acquire.getRequest()), acquire.getKind(), acquire.getName());
        if (other != null) {
            return other + ": give each request a number of its own";
        }
        return session.closed().hasRoomFor(acquire.getRequest(), open(session))
                ? null
                : "the session has left out too many numbers of requests, in "
                        + session.closed().maxRanges()
                        + " places: number the requests without gaps, or open another session";
    }

    /** Why the release would close the number and leave its name held; null: it would not. */
    private @Nullable String whyNotRelease(Release release, Rules rules) {
        if (rules == Rules.FIRST) {
            return null;
        }
        String other = otherName(
                new Request(release.getSession(), release.getRequest()), release.getKind(), release.getName());
        return other == null ? null : other + ": nothing was released";
    }

    /** The group has taken the request. */
    private void markUsed(OwnerSession session, long number, Rules rules) {
        if (rules != Rules.FIRST) {
            session.closed().markUsed(number, open(session));
        }
    }

    /** @throws io.reactorraft.RaftException.Rejected under version 1, if the session has too many gaps */
    private void close(OwnerSession session, long number, Rules rules) {
        if (rules == Rules.FIRST) {
            session.closed().closeOrRefuse(number);
        } else {
            session.closed().close(number, open(session));
        }
    }

    private @Nullable String otherName(Request request, Kind kind, String name) {
        for (Kind each : KINDS) {
            String other = tables.apply(each).nameOf(request);
            if (other != null && !tables.apply(kind).has(request, name)) {
                return "request " + request.number() + " of the session is for the " + word(each) + " '" + other
                        + "', not for the " + word(kind) + " '" + name + "'";
            }
        }
        return null;
    }

    private Supplier<LongStream> open(OwnerSession session) {
        return () -> KINDS.stream().flatMapToLong(kind -> tables.apply(kind).numbersOf(session.id()));
    }

    /** Locks change too often to tell everybody, and nobody asks who has one. */
    private void changed(Kind kind) {
        if (kind == Kind.LEADERSHIP) {
            listeners.forEach(StateListener::changed);
        }
    }

    private static String word(Kind kind) {
        return kind == Kind.LEADERSHIP ? "leadership" : "lock";
    }
}
