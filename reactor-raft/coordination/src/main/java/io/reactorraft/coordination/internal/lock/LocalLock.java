package io.reactorraft.coordination.internal.lock;

import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.FencedLock;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.internal.backend.Backend;
import io.reactorraft.coordination.internal.session.AcquireTimeout;
import io.reactorraft.coordination.internal.session.LockOwner;
import io.reactorraft.coordination.internal.session.LockRequest;
import io.reactorraft.coordination.internal.session.LockedWork;
import io.reactorraft.coordination.internal.state.Queries;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Answer;
import io.reactorraft.coordination.proto.Kind;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/** A lock as this process sees it. */
public final class LocalLock implements FencedLock {
    private static final Logger LOG = LoggerFactory.getLogger(LocalLock.class);

    /** A time-out waits no longer for a replica to name the holder. */
    private static final Duration HOLDER_LOOKUP = Duration.ofMillis(100);

    private final String name;
    private final Backend backend;
    private final LockOwner owner;
    private final Workers workers;
    private final ThreadHolds threads;
    private final @Nullable AcquireTimeout patience;

    /** One lock under which work runs. The work's Reactor context holds the set of these locks. */
    private record Held(LockOwner owner, String name) {}

    /** @param patience null: {@link #within} was not called */
    public LocalLock(
            String name,
            Backend backend,
            LockOwner owner,
            Workers workers,
            ThreadHolds threads,
            @Nullable AcquireTimeout patience) {
        this.name = name;
        this.backend = backend;
        this.owner = owner;
        this.workers = workers;
        this.threads = threads;
        this.patience = patience;
    }

    @Override
    public <T> Mono<T> hold(Function<? super Grant, ? extends Mono<? extends T>> work) {
        return holding(work, this::toItsEnd);
    }

    @Override
    public <T> Mono<T> holdUntilCancelled(Function<? super Grant, ? extends Mono<? extends T>> work) {
        return holding(work, this::untilCancelled);
    }

    private <T> Mono<T> holding(
            Function<? super Grant, ? extends Mono<? extends T>> work, Function<LockedWork<T>, Mono<T>> run) {
        Held self = new Held(owner, name);
        return Mono.deferContextual(context -> {
            Set<Held> held = heldIn(context);
            if (!held.add(self)) {
                return Mono.error(new RaftException.Rejected("this work has the lock '" + name
                        + "' already, and would wait for itself: take it once, around all that needs it"));
            }
            if (threads.isHeldByCurrentThread(name)) {
                return Mono.error(
                        new RaftException.Rejected(
                                "this thread has the lock '" + name
                                        + "' by blocking() already, and would wait for itself: take it once, around all that needs it"));
            }
            return Mono.defer(() -> run.apply(new LockedWork<T>(request(), work, workers)))
                    .contextWrite(changed -> changed.put(Held.class, held));
        });
    }

    private <T> Mono<T> untilCancelled(LockedWork<T> work) {
        return Mono.usingWhen(Mono.just(work), this::run, this::release);
    }

    /** Passes a cancellation on only while the work has not begun. A fencing token does not stop a next holder that reads too early. */
    private <T> Mono<T> toItsEnd(LockedWork<T> work) {
        return Mono.create(sink -> {
            AtomicBoolean isCancelled = new AtomicBoolean();
            Disposable.Swap held = Disposables.swap();
            sink.onCancel(() -> {
                isCancelled.set(true);
                if (work.abandon()) {
                    held.dispose();
                }
            });
            Consumer<Throwable> failed = error -> {
                if (isCancelled.get()) {
                    LOG.warn("The work under the lock '{}' has failed after its caller had cancelled", name, error);
                } else {
                    sink.error(error);
                }
            };
            held.update(LockedWork.asPartOfOuterWork(untilCancelled(work))
                    .singleOptional()
                    .subscribe(
                            value -> sink.success(value.orElse(null)), failed, null, Context.of(sink.contextView())));
        });
    }

    private static Set<Held> heldIn(ContextView context) {
        return new HashSet<>(context.getOrDefault(Held.class, Set.of()));
    }

    private LockRequest request() {
        return owner.submit(
                new LockRequest(Kind.LOCK, name, Objects.requireNonNullElse(patience, AcquireTimeout.UNLIMITED), null));
    }

    private <T> Mono<T> run(LockedWork<T> work) {
        LockRequest request = work.request();
        return request.granted()
                .onErrorResume(
                        TimeoutException.class, late -> request.isTaken() ? namingHolder(late) : Mono.error(late))
                .flatMap(grant -> {
                    Mono<T> lost = work.lost()
                            .flatMap(why -> Mono.error(work.abandon() ? why : LockOwner.lostDuringWork(request)));
                    // After a pause of the process the work may end before the owner's thread has noticed the loss.
                    Mono<T> stillHeld = Mono.defer(
                            () -> owner.holds(request) ? Mono.empty() : Mono.error(LockOwner.lostDuringWork(request)));
                    Mono<T> done = work.begin(grant)
                            .onErrorMap(RaftException.Stopped.class, this::stoppedHalfway)
                            .concatWith(stillHeld)
                            .singleOrEmpty();
                    return Mono.firstWithSignal(lost, done);
                });
    }

    /** {@code Stopped} says that nothing has happened. That holds for one step of the work, and not for the steps before. */
    private RaftException stoppedHalfway(RaftException.Stopped step) {
        return new RaftException.OutcomeUnknown(
                "the work under the lock '" + name + "' may have taken effect in part: " + step.getMessage(), step);
    }

    private Mono<Void> release(LockedWork<?> work) {
        return work.ended().then(Mono.defer(() -> owner.release(work.request())));
    }

    private Mono<Grant> namingHolder(TimeoutException late) {
        return holder(Consistency.STALE)
                .timeout(HOLDER_LOOKUP, workers.owner())
                .onErrorComplete()
                .map(holder -> new TimeoutException(
                        late.getMessage() + ": as far as this instance knows, '" + holder + "' holds it"))
                .defaultIfEmpty(late)
                .flatMap(Mono::error);
    }

    @Override
    public Mono<String> holder() {
        return holder(Consistency.LINEARIZABLE);
    }

    private Mono<String> holder(Consistency consistency) {
        return backend.ask(Queries.holder(Kind.LOCK, name), consistency)
                .filter(Answer::hasHolder)
                .map(Answer::getHolder);
    }

    @Override
    public long fence() {
        return threads.fence(name);
    }

    @Override
    public FencedLock within(Duration limit) {
        if (limit.isNegative()) {
            throw new IllegalArgumentException(
                    "nobody can wait for " + limit + ": use zero to take the lock only if it is free");
        }
        return new LocalLock(name, backend, owner, workers, threads, AcquireTimeout.of(limit));
    }

    @Override
    public Lock blocking() {
        if (patience != null) {
            throw new IllegalStateException(
                    "a blocking lock is told in tryLock(time, unit) how long to wait, not by within(...)");
        }
        return new BlockingLock(name, threads);
    }
}
