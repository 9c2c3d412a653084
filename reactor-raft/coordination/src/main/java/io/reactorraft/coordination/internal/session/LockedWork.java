package io.reactorraft.coordination.internal.session;

import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.internal.threads.CancelThreads;
import io.reactorraft.coordination.internal.threads.Workers;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * One run of the application's work under a request. The work has ended when the call that subscribes to it has
 * returned, and it has terminated or its {@code cancel()} has returned. Work under a further lock within it must have ended, too. The request must not be released before.
 * Thread-safe.
 */
public final class LockedWork<T> {
    private final LockRequest request;
    private final Function<? super Grant, ? extends Publisher<? extends T>> source;
    private final Workers workers;
    private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.WAITING);
    private final AtomicInteger unfinished = new AtomicInteger(2); // the call of subscribe, and the subscription
    private final Sinks.Empty<Void> ended = Sinks.empty();

    private enum Phase {
        WAITING,
        BEGUN,
        ABANDONED
    }

    public LockedWork(
            LockRequest request, Function<? super Grant, ? extends Publisher<? extends T>> source, Workers workers) {
        this.request = request;
        this.source = source;
        this.workers = workers;
    }

    public LockRequest request() {
        return request;
    }

    /**
     * Subscribes to the work where the application may take its time. Stays silent if the request was lost meanwhile.
     */
    public Flux<T> begin(Grant grant) {
        return Flux.defer(() ->
                        request.state() == LockRequest.State.HELD && phase.compareAndSet(Phase.WAITING, Phase.BEGUN)
                                ? Flux.<T>from(subscriber -> subscribe(grant, subscriber))
                                        .cancelOn(CancelThreads.CALLER)
                                        .doFinally(signal -> finishOne())
                                : Flux.<T>never())
                .subscribeOn(workers.signals());
    }

    private void subscribe(Grant grant, Subscriber<? super T> subscriber) {
        try {
            Flux.<T>defer(() -> Flux.from(source.apply(grant)))
                    .contextWrite(context -> context.put(LockedWork.class, this))
                    .subscribe(subscriber);
        } catch (Throwable fatal) { // Reactor throws a LinkageError and does not signal it, so the name would stay held
            subscriber.onError(fatal);
        } finally {
            finishOne();
        }
    }

    /**
     * Makes the work within which {@code part} is subscribed to, if there is any, count as running until that part has ended. This is for a
     * part that outlasts a cancellation.
     */
    public static <R> Mono<R> asPartOfOuterWork(Mono<R> part) {
        return Mono.deferContextual(context -> {
            LockedWork<?> outer = context.getOrDefault(LockedWork.class, null);
            return outer == null || outer.unfinished.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0
                    ? part
                    : Mono.using(() -> outer, _ -> part, LockedWork::finishOne);
        });
    }

    private void finishOne() {
        if (unfinished.decrementAndGet() == 0) {
            ended.tryEmitEmpty();
        }
    }

    /**
     * Emits the reason why the request was lost. Signals on a thread of its own, so a slow {@code cancel()} delays no
     * other work and no heartbeat.
     */
    public Mono<Throwable> lost() {
        return request.lost().cast(Throwable.class).publishOn(workers.cancels());
    }

    /** Keeps work that has not begun from beginning. Answers false if the work has begun. */
    public boolean abandon() {
        phase.compareAndSet(Phase.WAITING, Phase.ABANDONED);
        return phase.get() == Phase.ABANDONED;
    }

    /** Completes when the work has ended, or at once if it never began. Subscribe after the work has terminated or was cancelled. */
    public Mono<Void> ended() {
        return Mono.defer(() -> abandon() ? Mono.empty() : ended.asMono());
    }
}
