package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.Leadership;
import io.reactorraft.Peer;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import java.time.Duration;
import java.util.Comparator;
import java.util.function.BooleanSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Hands leadership over while the node goes on. */
public final class Handover {
    static final Duration PAUSE = Duration.ofSeconds(1);

    /** If all instances stop, none keeps leadership. Then it must not go round for the whole shutdown. */
    static final int MAX_REPEATS = 3;

    private Handover() {}

    /** For a stopping instance, which runs no jobs: its first handover may have failed, or it may be elected afterwards. */
    static Mono<Void> repeatWhile(BooleanSupplier leads, Mono<Void> handover) {
        return Flux.interval(PAUSE)
                .onBackpressureDrop()
                .filter(tick -> leads.getAsBoolean())
                .take(MAX_REPEATS)
                .concatMap(tick -> handover, 0)
                .then();
    }

    /** As {@link #toBestVoter}, but completes empty if the node does not lead at the subscription. */
    public static Mono<Leadership> ifLeading(RaftNode<?, ?> node) {
        return Mono.defer(() -> node.status().leadership().leading() ? toBestVoter(node) : Mono.empty());
    }

    /**
     * To the best voter that the leader does not refuse: by priority, and then by its log. Completes empty if there is none that could
     * lead. The status may be a second old, so an obstacle there only puts a voter last.
     */
    public static Mono<Leadership> toBestVoter(RaftNode<?, ?> node) {
        return Mono.defer(() -> node.status().peers().stream()
                .filter(peer -> isThere(peer) && !peer.member().learner())
                .filter(peer -> !peer.member().id().equals(node.id()))
                .sorted(Comparator.comparing(Handover::isUnhindered)
                        .thenComparingInt(Handover::priority)
                        .thenComparingLong(Handover::match)
                        .reversed())
                .map(successor -> Mono.defer(
                        () -> node.transferLeadership(successor.member().id())))
                .reduce((first, next) -> first.onErrorResume(RaftException.Rejected.class, refused -> next))
                .orElse(Mono.empty()));
    }

    private static boolean isUnhindered(Peer peer) {
        Peer.Succession succession = peer.succession();
        return succession == null || succession.obstacle() == null;
    }

    private static int priority(Peer peer) {
        Peer.Succession succession = peer.succession();
        return succession == null ? 0 : succession.priority();
    }

    /** A leader that was elected a moment ago has yet to hear from the others. */
    private static boolean isThere(Peer peer) {
        Peer.Contact contact = peer.contact();
        return contact == null ? peer.active() : contact.reachable();
    }

    private static long match(Peer peer) {
        Peer.Progress progress = peer.progress();
        return progress == null ? 0 : progress.match();
    }
}
