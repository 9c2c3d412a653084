package io.reactorraft.client.internal.calls;

import io.reactorraft.RaftException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * Bounds the requests of one client: so many are under way, so many wait in their order, and the others are refused. A small request
 * does not wait for the {@link UploadWindow}, so large values delay neither reads nor ShedLock. Thread-safe.
 */
public final class Admission {
    /** A server takes 4,096 requests on one connection, and the session needs its share. */
    public static final Limit UNDER_WAY = new Limit(1_024, 8 << 20);

    /** Those that are under way and those that wait, together. */
    public static final Limit ALL = new Limit(50_000, 64 << 20);

    static final int SMALL_BYTES = 256;

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final Scheduler loop;
    private final Load underWay;
    private final Load all;
    private final UploadWindow window;
    private final Set<Turn> small = new LinkedHashSet<>();
    private final Set<Turn> large = new LinkedHashSet<>();
    private long uploading; // bytes of large requests that are under way

    record Limit(int requests, long bytes) {}

    private static final class Load {
        private final Limit limit;
        private int requests;
        private long bytes;

        Load(Limit limit) {
            this.limit = limit;
        }

        boolean tryAdd(Turn turn) {
            if (requests >= limit.requests || bytes + turn.bytes > limit.bytes) {
                return false;
            }
            requests++;
            bytes += turn.bytes;
            return true;
        }

        void remove(Turn turn) {
            requests--;
            bytes -= turn.bytes;
        }
    }

    private static final class Turn {
        private final int bytes;
        private long beganNanos;
        private volatile boolean isAnswered; // a request that timed out in its queue tells nothing of the link

        private Sinks.@Nullable Empty<Void> begins; // null: the request did not wait

        Turn(int bytes) {
            this.bytes = bytes;
        }

        boolean isLarge() {
            return bytes > SMALL_BYTES;
        }
    }

    public Admission(Scheduler loop, Limit underWay, Limit all) {
        this.loop = loop;
        this.underWay = new Load(underWay);
        this.all = new Load(all);
        this.window = new UploadWindow(underWay.bytes);
    }

    /** Subscribes to the request when its turn has come. */
    <T> Mono<T> admit(int bytes, Mono<T> request) {
        return Mono.using(
                () -> enter(bytes),
                // By the loop, or requests that fail at once would start one another on one stack.
                turn -> (turn.begins == null
                                ? request
                                : turn.begins.asMono().publishOn(loop).then(request))
                        .doOnSuccess(answer -> turn.isAnswered = true),
                turn -> leave(turn).forEach(Sinks.Empty::tryEmitEmpty));
    }

    private synchronized Turn enter(int bytes) {
        Turn turn = new Turn(bytes);
        if (!all.tryAdd(turn)) {
            throw new RaftException.Overloaded(
                    "this client has " + all.requests + " requests with " + all.bytes
                            + " bytes that are not answered yet, and takes no more",
                    RETRY_AFTER);
        }
        Set<Turn> waiting = turn.isLarge() ? large : small;
        if (!waiting.isEmpty() || !tryBegin(turn)) {
            turn.begins = Sinks.empty();
            waiting.add(turn);
        }
        return turn;
    }

    /** Answers the signals of those whose turn has come. */
    private synchronized List<Sinks.Empty<Void>> leave(Turn turn) {
        all.remove(turn);
        if (!small.remove(turn) && !large.remove(turn)) {
            end(turn);
        }
        List<Sinks.Empty<Void>> begin = new ArrayList<>();
        // A free place goes to the other kind first, so neither kind starves.
        beginWaiting(turn.isLarge() ? small : large, begin);
        beginWaiting(turn.isLarge() ? large : small, begin);
        return begin;
    }

    private boolean tryBegin(Turn turn) {
        if (!turn.isLarge()) {
            return underWay.tryAdd(turn);
        }
        turn.beganNanos = loop.now(TimeUnit.NANOSECONDS);
        boolean begins =
                (uploading == 0 || uploading + turn.bytes <= window.bytes(turn.beganNanos)) && underWay.tryAdd(turn);
        uploading += begins ? turn.bytes : 0;
        return begins;
    }

    private void end(Turn turn) {
        underWay.remove(turn);
        if (turn.isLarge()) {
            uploading -= turn.bytes;
            if (!large.isEmpty()) {
                window.measure(turn.isAnswered ? turn.bytes : 0, turn.beganNanos, loop.now(TimeUnit.NANOSECONDS));
            }
        }
    }

    private void beginWaiting(Set<Turn> waiting, List<Sinks.Empty<Void>> begin) {
        for (Iterator<Turn> each = waiting.iterator(); each.hasNext(); ) {
            Turn next = each.next();
            if (!tryBegin(next)) {
                break;
            }
            each.remove();
            begin.add(Objects.requireNonNull(next.begins));
        }
    }
}
