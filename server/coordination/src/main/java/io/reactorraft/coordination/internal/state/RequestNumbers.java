package io.reactorraft.coordination.internal.state;

import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.internal.state.LockTable.Request;
import io.reactorraft.coordination.proto.Acquire;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.Release;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Decides which numbers a session may give its requests, in each version of the {@link Rules}. */
final class RequestNumbers {
    private static final List<Kind> KINDS = List.of(Kind.LOCK, Kind.LEADERSHIP);

    private final Function<Kind, LockTable> names;

    RequestNumbers(Function<Kind, LockTable> names) {
        this.names = names;
    }

    /** What is wrong with the number; null: nothing. */
    @Nullable
    String whyNotAcquire(OwnerSession session, Acquire acquire, Rules rules) {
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
    @Nullable
    String whyNotRelease(Release release, Rules rules) {
        if (rules == Rules.FIRST) {
            return null;
        }
        String other = otherName(
                new Request(release.getSession(), release.getRequest()), release.getKind(), release.getName());
        return other == null ? null : other + ": nothing was released";
    }

    /** The group has taken the request. */
    void markUsed(OwnerSession session, long number, Rules rules) {
        if (rules != Rules.FIRST) {
            session.closed().markUsed(number, open(session));
        }
    }

    /** @throws io.reactorraft.RaftException.Rejected under version 1, if the session has too many gaps */
    void close(OwnerSession session, long number, Rules rules) {
        if (rules == Rules.FIRST) {
            session.closed().closeOrRefuse(number);
        } else {
            session.closed().close(number, open(session));
        }
    }

    private @Nullable String otherName(Request request, Kind kind, String name) {
        for (Kind each : KINDS) {
            String other = names.apply(each).nameOf(request);
            if (other != null && !names.apply(kind).has(request, name)) {
                return "request " + request.number() + " of the session is for the " + CoordinationState.word(each)
                        + " '" + other + "', not for the " + CoordinationState.word(kind) + " '" + name + "'";
            }
        }
        return null;
    }

    private Supplier<LongStream> open(OwnerSession session) {
        return () -> KINDS.stream().flatMapToLong(kind -> names.apply(kind).numbersOf(session.id()));
    }
}
