package io.reactorraft.spring.boot;

import io.reactorraft.RaftException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Starts the node for a bean that waits for the group while it is made. The context starts the node only after all beans are made, so that
 * bean would wait for ever.
 *
 * <p>A bean that only subscribes starts nothing. A training run has to open no directory, and the state machine should apply nothing before
 * the application's listeners are there.
 */
final class EarlyStart {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyStart.class);
    private static final Duration LOOK = Duration.ofMillis(100);

    /** The thread that makes beans counts as waiting for a request if it is parked at so many looks in a row. */
    private static final int LOOKS = 20;

    private final Supplier<NodeRunner> runner;
    private final BooleanSupplier isNeeded;
    private final Thread beanMaker = Thread.currentThread();
    private final AtomicBoolean begun = new AtomicBoolean();
    private final Sinks.Empty<Void> joined = Sinks.empty();

    /** @param runner is asked later, since the node needs this object first */
    EarlyStart(Supplier<NodeRunner> runner) {
        this(runner, () -> runner.get().isBeforeItsPhase());
    }

    private EarlyStart(Supplier<NodeRunner> runner, BooleanSupplier isNeeded) {
        this.runner = runner;
        this.isNeeded = isNeeded;
    }

    /** For an application without a node. */
    static EarlyStart neverNeeded() {
        return new EarlyStart(
                () -> {
                    throw new AssertionError("there is no node to start");
                },
                () -> false);
    }

    /** Whether the context has yet to start the node. */
    boolean isNeeded() {
        return isNeeded.getAsBoolean();
    }

    /** For a stream, whose subscriber may well stay until the node starts: starts the node if the bean maker blocks on the stream. */
    <T> Flux<T> ifBlockedOn(Flux<T> stream) {
        return Flux.defer(() -> {
            if (!isBeanMaker() || !isInBlock() || !isNeeded()) {
                return stream;
            }
            begin();
            return withReasons(stream);
        });
    }

    /** For one request: also starts the node if the bean maker seems to wait for the request in another way, such as by a future. */
    <T> Mono<T> ifWaitedFor(Mono<T> request) {
        return Mono.defer(() -> {
            if (!isNeeded()) {
                return request;
            }
            Disposable watch = expectWait(isInBlock());
            return withReasons(request.flux()).singleOrEmpty().doFinally(end -> watch.dispose());
        });
    }

    /**
     * A request begins. Dispose of the result when it ends.
     *
     * @param blocks whether the calling thread is known to wait for the request
     */
    Disposable expectWait(boolean blocks) {
        if (blocks && isBeanMaker()) {
            begin();
            return Disposables.disposed();
        }
        return Flux.interval(LOOK)
                .takeWhile(look -> isNeeded())
                .scan(0, (parked, look) -> isBeanMakerParked() ? parked + 1 : 0)
                .filter(parked -> parked >= LOOKS)
                .next()
                .subscribe(parked -> begin());
    }

    /** For a wait that only the group could end: completes once the group has a leader, or fails with the reason. */
    CompletableFuture<Void> group() {
        return isBeanMaker() ? joined.asMono().toFuture() : CompletableFuture.completedFuture(null);
    }

    private void begin() {
        if (begun.compareAndSet(false, true)) {
            LOG.info("The Raft node starts now, because a bean waits for the group while it is made");
            runner.get().openAndAwaitGroup().subscribe(nothing -> {}, joined::tryEmitError, joined::tryEmitEmpty);
        }
    }

    /** A node that cannot start tells a request only that it has stopped. */
    private <T> Flux<T> withReasons(Flux<T> request) {
        Mono<Void> failure =
                joined.asMono().onErrorComplete(late -> !isNeeded()).then(Mono.never());
        return request.takeUntilOther(failure)
                .onErrorResume(
                        RaftException.Stopped.class,
                        stopped -> begun.get() ? runner.get().open().then(Mono.error(stopped)) : Mono.error(stopped));
    }

    private boolean isBeanMaker() {
        return Thread.currentThread().equals(beanMaker);
    }

    private boolean isBeanMakerParked() {
        Thread.State state = beanMaker.getState();
        return state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING;
    }

    /** Reactor's {@code block} methods subscribe on the thread that then waits. */
    private static boolean isInBlock() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().startsWith("reactor.core.publisher.")
                        && frame.getMethodName().startsWith("block")));
    }
}
