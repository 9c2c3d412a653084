package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.DiscoveryStatus;
import io.reactorraft.RaftNode;
import io.reactorraft.SelfManagedGroup;
import io.reactorraft.spring.boot.internal.form.Form;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** The wait for the first group of this instance, which takes far longer than the time limit of a request. Thread-safe. */
public final class FirstGroup {
    /** One lost answer must not pass for an instance without a node. */
    static final Duration LONG_SILENCE = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(FirstGroup.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final RaftNode<?, ?> node;
    private final Duration limit;
    private final Sinks.Empty<Void> over = Sinks.empty();
    private volatile boolean isOver;
    private volatile boolean isApplicationReady;

    FirstGroup(RaftNode<?, ?> node, Duration limit) {
        this.node = node;
        this.limit = limit;
    }

    /** The node opens. */
    void begin(Mono<Void> shutdown) {
        node.ready().or(shutdown).timeout(limit, Mono.empty()).subscribe(null, failed -> end(), this::end);
        node.selfManaged().ifPresent(SelfManagedGroup::readinessChanged);
        byList().ifPresent(group -> Mono.delay(POLL_INTERVAL)
                .takeUntilOther(over())
                .subscribe(poll -> adviseIfNobodyIsListed(group.status())));
    }

    /** A group that meets in a store has no list, and waits for no other instance. */
    private Optional<SelfManagedGroup> byList() {
        return node.selfManaged().filter(group -> group.store().isEmpty());
    }

    private void end() {
        isOver = true;
        over.tryEmitEmpty();
    }

    private static void adviseIfNobodyIsListed(DiscoveryStatus status) {
        if (status.phase() == DiscoveryStatus.Phase.UNLISTED && status.listed().isEmpty() && status.address() == null) {
            LOG.warn(
                    "The discovery has listed no instance yet, and the start waits for that. On a laptop or in a test, set {}=true",
                    Form.STANDALONE_PROPERTY);
        }
    }

    /** Completes once the instance has caught up with a leader, the limit is over, or the node or the application stops. Never fails. */
    public Mono<Void> over() {
        return over.asMono();
    }

    /** Blocks until {@link #over}, also after an interrupt. */
    void await() {
        if (!isOver) {
            LOG.info("This thread waits for the first group before it takes a lock. Its other tasks wait, too");
            over().toFuture().join();
        }
    }

    /** From now on the application has callers who want an answer soon. */
    void applicationIsReady() {
        isApplicationReady = true;
        node.selfManaged().ifPresent(SelfManagedGroup::readinessChanged);
    }

    /** Whether a request that begins now belongs to the start of the application, and has to wait for the group. */
    boolean holdsRequestsBack() {
        return !isOver && !isApplicationReady;
    }

    /**
     * Completes when the application's runners may begin. In a first rollout the group waits for the old instances to go, and those wait
     * until the runners of this instance have ended.
     */
    public Mono<Void> forRunners() {
        if (byList().filter(group -> isUnlisted(group.status())).isPresent()) {
            LOG.warn(
                    "The runners go on, since the discovery does not list this instance. It may list ready instances only");
            return Mono.empty();
        }
        Mono<Void> deadlock = byList().map(FirstGroup::longSilence).orElse(Mono.never());
        return node.ready().or(deadlock).timeout(limit, Mono.empty()).onErrorComplete();
    }

    private static boolean isUnlisted(DiscoveryStatus status) {
        return status.group() == null && status.listed().stream().noneMatch(each -> each.equals(status.address()));
    }

    private static Mono<Void> longSilence(SelfManagedGroup group) {
        return Flux.interval(POLL_INTERVAL)
                .onBackpressureDrop()
                .scan(
                        Duration.ZERO,
                        (silence, poll) -> group.waitsForSilentAddress() ? silence.plus(POLL_INTERVAL) : Duration.ZERO)
                .any(silence -> silence.compareTo(LONG_SILENCE) >= 0)
                .doOnNext(
                        reached -> LOG.warn(
                                "The runners go on without a group, since a listed instance does not answer. In a first rollout it stays until this instance is ready. A runner that needs the group cannot end until then"))
                .then();
    }
}
