package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.RaftException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.core.SpringProperties;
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
 *
 * <p>The blocking locks and ShedLock say that they wait. A publisher cannot know, so for it the last resort is to poll
 * the state of the thread that makes the beans.
 */
public final class EarlyStart implements SmartInitializingSingleton {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyStart.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** The thread that makes beans counts as waiting for a request if it is parked at this many polls in a row. */
    private static final int POLLS = 20;

    /** The same for a request of which that thread has made a future. The wait for a future often has a short limit. */
    private static final int POLLS_FOR_A_FUTURE = 2;

    private final boolean isTrainingRun =
            "onRefresh".equalsIgnoreCase(SpringProperties.getProperty("spring.context.exit"));
    private final Supplier<NodeRunner> runner;
    private final Consumer<Boolean> preparation;
    private final boolean hasNode;
    private final Thread beanMaker = Thread.currentThread();
    private final AtomicBoolean begun = new AtomicBoolean();
    private final Sinks.Empty<Void> joined = Sinks.empty();
    private volatile @Nullable NodeRunner made;

    /**
     * Starts nothing yet.
     *
     * @param runner is asked later, since the node needs this object first
     * @param preparation comes before an early start, and is told whether its thread makes the beans
     */
    public EarlyStart(Supplier<NodeRunner> runner, Consumer<Boolean> preparation) {
        this(runner, preparation, true);
    }

    private EarlyStart(Supplier<NodeRunner> runner, Consumer<Boolean> preparation, boolean hasNode) {
        this.preparation = preparation;
        this.runner = runner;
        this.hasNode = hasNode;
    }

    /** For an application without a node. */
    public static EarlyStart neverNeeded() {
        return new EarlyStart(
                () -> {
                    throw new AssertionError("there is no node to start");
                },
                isBeanMaker -> {},
                false);
    }

    /** Whether the context has yet to start the node. */
    public boolean isNeeded() {
        return hasNode && runner().isBeforeItsPhase();
    }

    /** For a stream, whose subscriber may well stay until the node starts: starts the node if the bean maker blocks on the stream. */
    public <T> Flux<T> ifBlockedOn(Flux<T> stream) {
        return Flux.defer(() -> {
            boolean isAwaited = isBeanMaker() && isNeeded() && (isCalledBy("block") || isCalledBy("toFuture"));
            return isAwaited ? watched(stream) : stream;
        });
    }

    /** For one request: also starts the node if the bean maker seems to wait for the request in another way, such as by a future. */
    public <T> Mono<T> ifWaitedFor(Mono<T> request) {
        return Mono.defer(() -> isNeeded() ? watched(request.flux()).singleOrEmpty() : request);
    }

    private <T> Flux<T> watched(Flux<T> request) {
        boolean isFuture = isBeanMaker() && isCalledBy("toFuture") && !isTrainingRun;
        if (isFuture) {
            preparation.accept(true); // another thread will start the node
        }
        Disposable watch = isBeanMaker() && isCalledBy("block")
                ? callerWaits()
                : watchBeanMaker(isFuture ? POLLS_FOR_A_FUTURE : POLLS);
        return withReasons(request).doFinally(end -> watch.dispose());
    }

    /** For a request that would fail without a group: while the application starts, it begins once the first group is there. */
    public <T> Mono<T> afterFirstGroup(Mono<T> request) {
        return holdsRequestsBack() ? ifWaitedFor(firstGroup().over().then(request)) : request;
    }

    <T> Flux<T> afterFirstGroup(Flux<T> requests) {
        return holdsRequestsBack() ? ifBlockedOn(firstGroup().over().thenMany(requests)) : requests;
    }

    private boolean holdsRequestsBack() {
        return hasNode && firstGroup().holdsRequestsBack();
    }

    private FirstGroup firstGroup() {
        return runner().firstGroup();
    }

    /** So no request has to ask the container later, on a reactive thread or after its end. */
    @Override
    public void afterSingletonsInstantiated() {
        if (hasNode) {
            runner();
        }
    }

    /** Takes no lock: another thread may wait here for the bean maker, which may come here, too. */
    private NodeRunner runner() {
        NodeRunner known = made;
        if (known == null) {
            known = runner.get();
            made = known;
        }
        return known;
    }

    /**
     * For a blocking call that may be left out: starts the node, and waits for the first group.
     *
     * @return false in a training run
     * @throws java.util.concurrent.CompletionException if a bean that is made gets no group
     */
    public boolean awaitFirstGroup() {
        if (isNeeded()) {
            if (isTrainingRun) {
                return false;
            }
            begin();
            group().join();
        }
        if (hasNode) {
            firstGroup().await();
        }
        return true;
    }

    /** A blocking call begins. Dispose of the result when it ends. A training run can end without another thread's call. */
    public Disposable callerWaits() {
        if (isTrainingRun && !isBeanMaker()) {
            return watchBeanMaker(POLLS);
        }
        begin();
        return Disposables.disposed();
    }

    private Disposable watchBeanMaker(int polls) {
        return Flux.interval(POLL_INTERVAL)
                .takeWhile(poll -> isNeeded())
                .scan(0, (parked, poll) -> isBeanMakerParked() ? parked + 1 : 0)
                .filter(parked -> parked >= polls)
                .next()
                .subscribe(parked -> begin());
    }

    /** For a wait that only the group could end: completes once the group has a leader, or fails with the reason. */
    public CompletableFuture<Void> group() {
        return isBeanMaker() ? joined.asMono().toFuture() : CompletableFuture.completedFuture(null);
    }

    private void begin() {
        if (!begun.get()) {
            preparation.accept(isBeanMaker());
        }
        if (begun.compareAndSet(false, true)) {
            LOG.info("The Raft node starts now, because a bean waits for the group while it is made");
            runner().openAndAwaitGroup().subscribe(nothing -> {}, joined::tryEmitError, joined::tryEmitEmpty);
        }
    }

    /** A node that cannot start tells a request only that it has stopped. */
    private <T> Flux<T> withReasons(Flux<T> request) {
        Mono<Void> failure =
                joined.asMono().onErrorComplete(late -> !isNeeded()).then(Mono.never());
        return request.takeUntilOther(failure)
                .onErrorResume(
                        RaftException.Stopped.class,
                        stopped -> begun.get() ? runner().open().then(Mono.error(stopped)) : Mono.error(stopped));
    }

    private boolean isBeanMaker() {
        return Thread.currentThread().equals(beanMaker);
    }

    private boolean isBeanMakerParked() {
        Thread.State state = beanMaker.getState();
        boolean sleeps = LockSupport.getBlocker(beanMaker) == null; // it may poll for the result, or just be slow
        return state == Thread.State.WAITING || (state == Thread.State.TIMED_WAITING && !(sleeps && isTrainingRun));
    }

    /** Reactor's {@code block} methods and {@code toFuture} subscribe on the thread that then waits. */
    private static boolean isCalledBy(String method) {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().startsWith("reactor.core.publisher.")
                        && frame.getMethodName().startsWith(method)));
    }
}
