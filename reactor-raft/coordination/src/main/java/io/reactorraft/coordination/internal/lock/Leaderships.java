package io.reactorraft.coordination.internal.lock;

import io.reactorraft.RaftException;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.internal.session.AcquireTimeout;
import io.reactorraft.coordination.internal.session.LockOwner;
import io.reactorraft.coordination.internal.session.LockRequest;
import io.reactorraft.coordination.internal.session.LockedWork;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The leaderships that this process has or wants. All work for one name shares a request, which is released when the
 * last work has ended. Thread-safe; no code of the application runs under the monitor.
 */
public final class Leaderships {
    private static final Logger LOG = LoggerFactory.getLogger(Leaderships.class);

    private final LockOwner owner;
    private final Workers workers;

    /** The last candidacy of a name is the current one. Those before it are lost or given up, and their work is still ending. */
    private final Map<String, Deque<Candidacy>> candidacies = new HashMap<>();

    /** A request, and how many runs of work share it. */
    private static final class Candidacy {
        private final LockRequest request;
        private final Set<LockedWork<?>> subscribed = new HashSet<>();
        private int runs; // those that are subscribed, and those that are still ending

        Candidacy(LockRequest request) {
            this.request = request;
        }

        /**
         * New work must not join a request that is given up, or it would run beside the old work with the same fencing
         * token.
         */
        boolean isOpen() {
            return !subscribed.isEmpty() && request.state() != LockRequest.State.OVER;
        }
    }

    public Leaderships(LockOwner owner, Workers workers) {
        this.owner = owner;
        this.workers = workers;
    }

    /** As {@code Election.whileLeader}. */
    public <T> Flux<T> run(String name, Function<? super Grant, ? extends Publisher<? extends T>> source) {
        return Flux.usingWhen(
                        Mono.fromSupplier(() -> this.<T>join(name, source)),
                        work -> untilLoss(work).doOnCancel(() -> unsubscribe(work)), // before a cancel() that blocks
                        this::end)
                .repeat(() -> !owner.isEnding());
    }

    private Mono<Object> end(LockedWork<?> work) {
        unsubscribe(work);
        return work.ended().then(Mono.fromRunnable(() -> leave(work.request()))).publishOn(workers.signals());
    }

    private static <T> Flux<T> untilLoss(LockedWork<T> work) {
        return work.request()
                .granted()
                .onErrorComplete(RaftException.Stopped.class)
                .flatMapMany(grant -> work.begin(grant).concatWith(Flux.never()).takeUntilOther(work.lost()));
    }

    /** What this process has of the leadership now, as far as it can know. */
    Optional<Grant> current(String name) {
        LockRequest request = latest(name);
        return request != null && owner.holds(request) ? Optional.ofNullable(request.grant()) : Optional.empty();
    }

    /** Completes once all work that has lost this leadership has ended. */
    Mono<Void> lostWorkEnded(String name) {
        List<Mono<Void>> ending = ending(name);
        return ending.isEmpty() ? Mono.empty() : Mono.when(ending).publishOn(workers.signals());
    }

    private synchronized List<Mono<Void>> ending(String name) {
        return candidacies.getOrDefault(name, new ArrayDeque<>()).stream()
                .filter(each -> each.request.state() == LockRequest.State.OVER)
                .map(each -> each.request.returned())
                .toList();
    }

    /** Whether several runs of work share the leadership, so that none of them can give it up alone. */
    public synchronized boolean isShared(String name) {
        Deque<Candidacy> all = candidacies.get(name);
        return all != null && all.getLast().runs > 1;
    }

    private synchronized @Nullable LockRequest latest(String name) {
        Deque<Candidacy> all = candidacies.get(name);
        return all == null ? null : all.getLast().request;
    }

    private synchronized <T> LockedWork<T> join(
            String name, Function<? super Grant, ? extends Publisher<? extends T>> source) {
        Deque<Candidacy> all = candidacies.computeIfAbsent(name, first -> new ArrayDeque<>(1));
        if (all.isEmpty() || !all.getLast().isOpen()) {
            LockRequest request = new LockRequest(Kind.LEADERSHIP, name, AcquireTimeout.UNLIMITED, null);
            logChanges(request);
            all.add(new Candidacy(owner.submit(request)));
        }
        Candidacy current = all.getLast();
        LockedWork<T> work = new LockedWork<>(current.request, source, workers);
        current.subscribed.add(work);
        current.runs++;
        return work;
    }

    private void logChanges(LockRequest request) {
        request.granted().onErrorComplete().subscribe(grant -> {
            LOG.info(
                    "{} has the leadership '{}', with the fencing token {}", owner.id(), request.name(), grant.fence());
            request.returned().subscribe(nothing -> {}, impossible -> {}, () -> {
                RaftException loss = request.loss();
                if (loss == null || loss instanceof RaftException.Stopped) {
                    LOG.info("{} has given up the leadership '{}'", owner.id(), request.name());
                } else {
                    LOG.warn("{} has lost the leadership '{}': {}", owner.id(), request.name(), loss.getMessage());
                }
            });
        });
    }

    private synchronized void unsubscribe(LockedWork<?> work) {
        candidacies
                .getOrDefault(work.request().name(), new ArrayDeque<>())
                .forEach(each -> each.subscribed.remove(work));
    }

    private synchronized void leave(LockRequest request) {
        Deque<Candidacy> all = Objects.requireNonNull(candidacies.get(request.name()));
        Candidacy left =
                all.stream().filter(each -> each.request == request).findFirst().orElseThrow();
        if (--left.runs == 0) {
            all.remove(left);
            if (all.isEmpty()) {
                candidacies.remove(request.name());
            }
            owner.release(request);
        }
    }
}
