package io.reactorraft.spring.boot.internal.groups;

import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import io.reactorraft.spring.boot.internal.lifecycle.LeadershipLifecycle;
import io.reactorraft.spring.boot.internal.node.Handover;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.core.Ordered;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Keeps the application unready until the nodes of its host have started. Hands their leaderships over before everything else stops. The
 * nodes continue as followers, so requests under way get their answers.
 */
public final class HostLifecycle extends LeadershipLifecycle implements ApplicationRunner, Ordered {
    private final RaftHost host;
    private final HostRunner runner;
    private final @Nullable RaftNode<?, ?> ofApplication;
    private final Duration grace;
    private final boolean hasRunners;

    /**
     * A life cycle that has not started.
     *
     * @param ofApplication the node that {@code @LeaderOnly} follows, which keeps its leadership until those methods have ended
     * @param hasRunners whether the context calls {@link #run}. If not, the start of the context waits
     */
    public HostLifecycle(
            RaftHost host,
            HostRunner runner,
            @Nullable RaftNode<?, ?> ofApplication,
            Duration grace,
            boolean hasRunners) {
        this.host = host;
        this.runner = runner;
        this.ofApplication = ofApplication;
        this.grace = grace;
        this.hasRunners = hasRunners;
    }

    @Override
    protected void onStart() {
        if (!hasRunners) {
            runner.awaitStarted();
        }
    }

    @Override
    public void run(ApplicationArguments arguments) {
        runner.awaitStarted();
    }

    @Override
    protected Mono<Void> giveUpLeadership() {
        return Flux.fromIterable(host.nodes().values())
                .filter(node -> !isOfApplication(node))
                .flatMap(HostLifecycle::handOver, Integer.MAX_VALUE)
                .take(grace)
                .then();
    }

    /** By its ids, since the bean may be a proxy. */
    private boolean isOfApplication(RaftNode<?, ?> node) {
        return ofApplication != null
                && node.groupId().equals(ofApplication.groupId())
                && node.id().equals(ofApplication.id());
    }

    /** If a handover fails, the stop of the host tries again. */
    private static Mono<?> handOver(RaftNode<?, ?> node) {
        return node.prepareToStop().then(Handover.ifLeading(node)).onErrorComplete();
    }

    /** Before the application's own runners. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
