package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.Leadership;
import io.reactorraft.Peer;
import io.reactorraft.RaftNode;
import java.time.Duration;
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

    /** To the voter that has the most of the log. Completes empty if there is none that could lead. */
    public static Mono<Leadership> toBestVoter(RaftNode<?, ?> node) {
        return Mono.defer(() -> node.status().peers().stream()
                .filter(peer -> isThere(peer) && !peer.member().learner())
                .filter(peer -> !peer.member().id().equals(node.id()))
                .max((one, other) -> Long.compare(match(one), match(other)))
                .map(heir -> node.transferLeadership(heir.member().id()))
                .orElse(Mono.empty()));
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
