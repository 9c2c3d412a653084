package io.reactorraft.internal.discovery.node;

import io.reactorraft.RaftException;
import io.reactorraft.internal.discovery.Instance;
import io.reactorraft.internal.node.LocalNode;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Forwards the requests of {@link SelfManagedNode} and {@link SelfManagedPart} to the member that serves at the time of
 * the subscription.
 *
 * <p>A member that has ended fails requests with {@code Stopped}. But the node goes on and will have another member, so
 * the caller should retry. This class therefore turns that error into {@code NotLeader}, with the reason why the
 * instance has no group. Requests between two memberships get the same error.
 *
 * <p><b>Threads.</b> Any.
 */
final class SelfManagedRequests<C, R> {

    /**
     * If more signals than this are queued, the signal thread is taken to be blocked. A refusal is then signalled on
     * the caller's thread, so that refusals do not grow the queue without a limit.
     */
    private static final int MAX_QUEUED_REFUSALS = 10_000;

    private final Instance instance;
    private final Memberships<C, R> memberships;

    SelfManagedRequests(Instance instance, Memberships<C, R> memberships) {
        this.instance = instance;
        this.memberships = memberships;
    }

    <T> Mono<T> mono(Function<LocalNode<C, R>, Mono<T>> request) {
        return Mono.defer(() -> {
            LocalNode<C, R> member = serving();
            return member == null
                    ? refusal()
                    : request.apply(member).onErrorMap(error -> isEndOf(member, error), stopped -> noGroup());
        });
    }

    <T> Flux<T> flux(Function<LocalNode<C, R>, Flux<T>> request) {
        return Flux.defer(() -> {
            LocalNode<C, R> member = serving();
            return member == null
                    ? this.<T>refusal()
                    : request.apply(member).onErrorMap(error -> isEndOf(member, error), stopped -> noGroup());
        });
    }

    /**
     * Subscribes to an endless stream on each member in turn. The result waits between two members, and fails when the
     * node ends.
     */
    <T> Flux<T> acrossMembers(Function<LocalNode<C, R>, Flux<T>> stream) {
        return memberships
                .ofEachMember(member -> member.hasEnded() ? Flux.empty() : Flux.just(member), Flux.empty())
                .next()
                .switchIfEmpty(Mono.error(instance.lifecycle()::why))
                .flatMapMany(member -> stream.apply(member).onErrorComplete(error -> isEndOf(member, error)))
                .repeat();
    }

    Scheduler timers() {
        return instance.threads().timers();
    }

    /** Returns the member that takes requests, or null if there is no such member or the node does not run. */
    @Nullable
    LocalNode<C, R> serving() {
        return instance.lifecycle().refusal() == null ? memberships.current().serving() : null;
    }

    /**
     * Returns whether the error only means that this member has ended while the node goes on. A member whose state
     * machine has halted also fails requests with {@code Stopped}, and the caller must get that error unchanged.
     */
    boolean isEndOf(LocalNode<?, ?> member, Throwable error) {
        return error instanceof RaftException.Stopped
                && member.hasEnded()
                && instance.lifecycle().refusal() == null;
    }

    private <T> Mono<T> refusal() {
        RaftException stopped = instance.lifecycle().refusal();
        Mono<T> refused = Mono.error(stopped == null ? noGroup() : stopped);
        return instance.signals().backlog() > MAX_QUEUED_REFUSALS
                ? refused
                : refused.hide().subscribeOn(instance.signals());
    }

    private RaftException noGroup() {
        return new RaftException.NotLeader(memberships.whyNoGroup(), null);
    }
}
