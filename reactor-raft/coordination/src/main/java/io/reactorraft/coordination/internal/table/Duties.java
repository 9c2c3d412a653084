package io.reactorraft.coordination.internal.table;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.Election;
import io.reactorraft.coordination.internal.rows.RowSource;
import io.reactorraft.coordination.internal.rows.Span;
import io.reactorraft.coordination.internal.store.StoreView;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Runs work that one instance does for all, under a named leadership. Only instances that can do the work ask for its leadership. */
record Duties(TableAccess access, Function<String, Election> leaderships) {

    /** A deadline is in the group's time, which can jump. So no wait for a deadline is longer than this. */
    static final Duration MAX_SLEEP = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(Duties.class);
    private static final Duration CAMPAIGN_DELAY = Duration.ofSeconds(1);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(100);

    /** What a round says about the next. */
    enum Next {
        ON_THIS_INSTANCE,
        /** Another instance may have a newer release, or a better connection. */
        ON_ANOTHER_INSTANCE
    }

    /** Emits when a commit has changed the head of the queue. */
    Mono<Next> await(Span queue, StoreView.@Nullable Entry head) {
        return access.feeds().headChange(queue, head).thenReturn(Next.ON_THIS_INSTANCE);
    }

    /** Like {@link #await(Span, StoreView.Entry)}, but emits after this time at the latest. */
    Mono<Next> await(Span queue, StoreView.@Nullable Entry head, long millis) {
        return Mono.firstWithSignal(
                await(queue, head), after(Duration.ofMillis(Math.clamp(millis, 1, MAX_SLEEP.toMillis()))));
    }

    Mono<Next> after(Duration pause) {
        return Mono.delay(pause, access.workers().signals()).thenReturn(Next.ON_THIS_INSTANCE);
    }

    /** Repeats the round until the application or the node ends. It gets the rows of this replica, on a thread that may block. */
    void start(String name, Function<RowSource, Mono<Next>> round) {
        Flux<Next> rounds = Mono.defer(access.feeds()::attach)
                .thenMany(access.local()
                        .publishOn(access.workers().cancels())
                        .<Mono<Next>>map(round)
                        .onTerminateDetach() // a round that waits must not keep its rows
                        .flatMap(Function.identity())
                        .doOnError(error -> logFailure(name, error))
                        .onErrorResume(_ -> after(PAUSE_AFTER_FAILURE))
                        .repeat());
        Mono<Next> term = Flux.defer(
                        () -> leaderships.apply("reactor-raft." + name).whileLeader(grant -> rounds))
                .filter(next -> next == Next.ON_ANOTHER_INSTANCE)
                .next()
                .doOnError(error -> logFailure(name, error))
                .onErrorComplete();
        access.host()
                .workBegins()
                .thenMany(term.then(after(CAMPAIGN_DELAY)).repeat())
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
