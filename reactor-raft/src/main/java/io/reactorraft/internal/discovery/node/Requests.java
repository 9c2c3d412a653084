package io.reactorraft.internal.discovery.node;

import io.reactorraft.RaftException;
import io.reactorraft.internal.discovery.Instance;
import io.reactorraft.internal.node.LocalNode;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Hands requests to the member of the moment. A member that has ended says that it was stopped, but the node goes on: the caller is told to
 * try again.
 *
 * <p><b>Threads.</b> Any.
 */
final class Requests<C, R> {

    /** If so many signals wait, a refusal is told on the caller's thread: the signal thread is blocked. */
    private static final int MAX_QUEUED_REFUSALS = 10_000;

    private final Instance instance;
    private final Memberships<C, R> memberships;

    Requests(Instance instance, Memberships<C, R> memberships) {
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

    /** An endless stream of each member in turn. Between two members it waits, and it fails when the node ends. */
    <T> Flux<T> acrossMembers(Function<LocalNode<C, R>, Flux<T>> stream) {
        return memberships
                .ofEachMember(member -> member.hasEnded() ? Flux.empty() : Flux.just(member), Flux.empty())
                .next()
                .switchIfEmpty(Mono.error(instance.lifecycle()::why))
                .flatMapMany(member -> stream.apply(member).onErrorComplete(error -> isEndOf(member, error)))
                .repeat();
    }

    /** Null if no member takes requests. */
    @Nullable
    LocalNode<C, R> serving() {
        return instance.lifecycle().refusal() == null ? memberships.tenure().serving() : null;
    }

    /** A member whose state machine has halted says "stopped", too, and the caller is to hear that. */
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
