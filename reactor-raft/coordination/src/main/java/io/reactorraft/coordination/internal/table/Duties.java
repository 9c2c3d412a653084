package io.reactorraft.coordination.internal.table;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.Election;
import java.time.Duration;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Runs work that one instance does for all, under a named leadership. Only instances that can do the work ask for its leadership. */
record Duties(TableAccess access, Function<String, Election> leaderships) {

    /** The pause after a round that found nothing to do. Such a round only reads the local replica. */
    static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** A timer or an event with properties that this release does not know waits so long for an instance of a later release. */
    static final Duration WAIT_FOR_LATER_RELEASE = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(Duties.class);
    private static final Duration CAMPAIGN_DELAY = Duration.ofSeconds(1);

    /** What a round says about the next. */
    enum Next {
        AT_ONCE,
        AFTER_PAUSE,
        /** Another instance may have a newer release, or a better connection. */
        ON_ANOTHER_INSTANCE
    }

    /** Whether this instance leaves the value to others for now. The wait ends, because the later release may have been rolled back. */
    static boolean isForLaterRelease(RowType<?> type, RowSource rows, ByteString payload, long dueMillis) {
        return rows.now().toEpochMilli() - dueMillis < WAIT_FOR_LATER_RELEASE.toMillis()
                && type.hasUnknown(rows.snapshot(), payload);
    }

    /** Repeats the round until the application or the node ends. */
    void start(String name, Mono<Next> round) {
        Scheduler timer = access.workers().signals();
        Flux<Next> rounds = round.doOnError(error -> logFailure(name, error))
                .onErrorReturn(Next.AFTER_PAUSE)
                .delayUntil(next -> next == Next.AFTER_PAUSE ? Mono.delay(POLL_INTERVAL, timer) : Mono.empty())
                .repeat();
        Mono<Next> term = Flux.defer(
                        () -> leaderships.apply("reactor-raft." + name).whileLeader(grant -> rounds))
                .filter(next -> next == Next.ON_ANOTHER_INSTANCE)
                .next()
                .doOnError(error -> logFailure(name, error))
                .onErrorComplete();
        access.host()
                .workBegins()
                .thenMany(term.then(Mono.delay(CAMPAIGN_DELAY, timer)).repeat())
                .takeUntilOther(Mono.firstWithSignal(
                        access.host().workEnds(), access.log().group().ended()))
                .subscribe(next -> {}, error -> LOG.error("This instance no longer works on the {}", name, error));
    }

    /** The node reports the group's troubles by itself. */
    private static void logFailure(String name, Throwable error) {
        LOG.atLevel(Exceptions.unwrapMultiple(error).getFirst() instanceof RaftException ? Level.DEBUG : Level.WARN)
                .setCause(error)
                .log("The work on the {} has failed, and is tried again", name);
    }
}
