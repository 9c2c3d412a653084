package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.Alarm;
import io.reactorraft.DiscoveryStatus;
import io.reactorraft.Ending;
import io.reactorraft.RaftNode;
import io.reactorraft.SelfManagedGroup;
import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import io.reactorraft.spring.boot.internal.discovery.DiscoveryReport;
import io.reactorraft.spring.boot.internal.discovery.GroupOutlook;
import io.reactorraft.spring.boot.internal.form.Form;
import io.reactorraft.spring.boot.internal.form.HealthReport;
import io.reactorraft.spring.boot.internal.form.Runner;
import io.reactorraft.spring.boot.internal.lifecycle.Shutdown;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Opens the node when the application starts, before all else, so that the log is read back while the rest starts. {@link
 * NodeReadiness} waits for it. {@code NodeShutdown} stops it after all else.
 *
 * <p>A thread keeps the process alive meanwhile, as that of a web server does.
 *
 * <p>Only an {@link EarlyStart} opens the node while the context is built: builds that only process or train an application end before it starts.
 */
public final class NodeRunner extends Runner {
    /** Those that have started, of all contexts of this process. */
    private static final Set<NodeRunner> NODES = ConcurrentHashMap.newKeySet();

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** What the last member may need beyond its grace, to put the state into its store. */
    private static final Duration LAST_SAVE = Duration.ofSeconds(10);

    /** A halted node with a discovery may take this much longer to stop, while it rebuilds its state. */
    private static final Duration LAST_REBUILD = Duration.ofSeconds(10);

    private final RaftNode<?, ?> node;
    private final Timeouts timeouts;
    private final Shutdown shutdown;
    private final FirstGroup firstGroup;
    private final @Nullable GroupOutlook outlook;
    private final Consumer<@Nullable Throwable> endedByItself;
    private @Nullable Mono<Void> opened;
    private volatile boolean hasOpened;
    private volatile @Nullable String ended;

    /**
     * The limits for the waits of the main thread.
     *
     * @param start until the node has started
     * @param stopGrace the node's own limit for its stop
     * @param keepsAlive whether the process lasts until the context closes
     */
    public record Timeouts(Duration start, Duration stopGrace, boolean keepsAlive) {
        Duration stop() {
            return stopGrace.plusSeconds(2);
        }
    }

    /**
     * A node that is not opened yet.
     *
     * @param outlook null: the node has no discovery
     * @param endedByItself is called on a thread of the node's, with what it failed with; null: it was removed from its group
     */
    public NodeRunner(
            RaftNode<?, ?> node,
            Timeouts timeouts,
            Shutdown shutdown,
            @Nullable GroupOutlook outlook,
            Consumer<@Nullable Throwable> endedByItself) {
        if (node.status() == null) { // that of a mock
            throw InvalidRaftPropertyException.of(
                    "reactor-raft.enabled",
                    "the bean of type RaftNode is a mock, which cannot start",
                    "Put @AutoConfigureTestRaft on the test, from reactor-raft-spring-boot-starter-test: its node works in memory."
                            + " Or set reactor-raft.enabled=false for the test.");
        }
        this.node = node;
        this.timeouts = timeouts;
        this.shutdown = shutdown;
        this.firstGroup = new FirstGroup(node, timeouts.start());
        this.outlook = outlook;
        this.endedByItself = endedByItself;
    }

    @Override
    public void start() {
        super.start();
        open();
    }

    /** Opens the node, unless that was done before. The result tells whether the node has started, and needs no subscriber. */
    synchronized Mono<Void> open() {
        Mono<Void> result = opened;
        if (result == null) {
            Mono<Void> begun = node.start().doOnSuccess(nothing -> opened()).cache();
            opened = begun;
            if (timeouts.keepsAlive()) {
                keepProcessAlive();
            }
            asLibrary(() -> {
                begun.subscribe(nothing -> {}, error -> {}); // awaitOpened tells of the error
                firstGroup.begin(shutdown.stopping());
                if (outlook != null) {
                    outlook.follow(node.leadership());
                }
            });
            return begun;
        }
        return result;
    }

    /** Opens the node, and completes once the group has a leader. Fails with the reason, after the time that the start may take. */
    Mono<Void> openAndAwaitGroup() {
        return Mono.defer(this::open).then(node.ready()).timeout(timeouts.start(), Mono.error(this::noGroup));
    }

    private InvalidRaftPropertyException noGroup() {
        Object reason = health().details().getOrDefault("reason", "the node has not caught up");
        return InvalidRaftPropertyException.of(
                "reactor-raft.start-timeout",
                "a bean has waited for the group for " + timeouts.start() + " while it was made: " + reason,
                (hasStore() ? "Remove that cause" : "Start the other members at the same time")
                        + ", or let the bean wait after the start, in an ApplicationRunner."
                        + " On a laptop, set " + Form.STANDALONE_PROPERTY + "=true.");
    }

    private void opened() {
        hasOpened = true;
        NODES.add(this);
    }

    /** Whether a context of this process has a node that has started. Tests keep their contexts, for instance. */
    public static boolean isInThisProcess() {
        return !NODES.isEmpty();
    }

    /**
     * Threads of shared pools may be made here, and outlive the application. They must not hold its class loader, of which the
     * developer tools make a new one at each restart.
     */
    public static void asLibrary(Runnable work) {
        Thread thread = Thread.currentThread();
        ClassLoader application = thread.getContextClassLoader();
        thread.setContextClassLoader(RaftNode.class.getClassLoader());
        try {
            work.run();
        } finally {
            thread.setContextClassLoader(application);
        }
    }

    /** Refuses to start a context again whose node has ended. */
    void requireNotStopped() {
        if (shutdown.hasBegun()) {
            throw new IllegalStateException(
                    "The Raft node was stopped with its application context, and cannot start again."
                            + " Close this context and make a new one.");
        }
    }

    /** Waits until the node has started. That needs no other member. */
    void awaitOpened() {
        requireNotStopped();
        Boolean inTime = open().thenReturn(true)
                .timeout(timeouts.start(), Mono.just(false))
                .block();
        if (!Boolean.TRUE.equals(inTime)) {
            throw InvalidRaftPropertyException.of(
                    "reactor-raft.start-timeout",
                    "the node has not started within " + timeouts.start(),
                    "Look in the log for what it does. If it reads back a long log, give it more time.");
        }
        node.closed().subscribe(this::ended, this::failed);
    }

    /**
     * With discovery, waits until a rollout may go on. The search for a group has its own patience, which a restart would begin anew. So the
     * time limit counts only while the instance takes over the state.
     */
    void awaitReadyToServe() {
        SelfManagedGroup group = node.selfManaged().orElse(null);
        if (group == null) {
            return;
        }
        Flux.interval(Duration.ZERO, POLL_INTERVAL)
                .onBackpressureDrop()
                .map(poll -> group.status())
                .takeWhile(status -> !status.readyToServe() && !shutdown.hasBegun() && ended == null)
                .filter(status -> status.phase() == DiscoveryStatus.Phase.JOINING
                        || status.phase() == DiscoveryStatus.Phase.MEMBER)
                .skip(timeouts.start().dividedBy(POLL_INTERVAL))
                .next()
                .flatMap(late -> Mono.error(notReady(group)))
                .block();
        if (ended != null && !group.status().readyToServe()) {
            throw new IllegalStateException("This instance cannot become ready: " + ended);
        }
    }

    private InvalidRaftPropertyException notReady(SelfManagedGroup group) {
        return InvalidRaftPropertyException.of(
                "reactor-raft.start-timeout",
                "this instance is not ready after " + timeouts.start() + ": "
                        + DiscoveryReport.reason(group, node.status().alarms()),
                "Remove that cause. If the state takes longer to copy, give the start more time.");
    }

    public RaftNode<?, ?> node() {
        return node;
    }

    public FirstGroup firstGroup() {
        return firstGroup;
    }

    private boolean hasStore() {
        return node.selfManaged().flatMap(SelfManagedGroup::store).isPresent();
    }

    /** Whether an instance that lacks a leader will get one by itself. */
    boolean isGroupComing() {
        if (hasStore()) { // however long the database is away: a restart would only lose what is not saved
            return node.selfManaged().orElseThrow().status().readyToServe()
                    && node.status().alarms().stream().noneMatch(alarm -> alarm.kind() == Alarm.Kind.STORE_UNREADABLE);
        }
        return outlook != null
                && outlook.isGroupComing(node.selfManaged().orElseThrow().status());
    }

    private void ended(Ending ending) {
        if (!shutdown.hasBegun() && ending == Ending.REMOVED) { // else the application has stopped the node itself
            ended = "the node was removed from its group";
            endedByItself.accept(null);
        }
    }

    private void failed(Throwable failure) {
        if (!shutdown.hasBegun()) {
            ended = "the node failed: " + failure.getMessage();
            endedByItself.accept(failure);
        }
    }

    @Override
    public HealthReport health() {
        return new NodeHealth(node, this).report();
    }

    /** Why the node does nothing any more; null: it runs, or the application stops. */
    @Nullable
    String ended() {
        return ended;
    }

    /** What the application waits for; null: the node has started. */
    @Nullable
    String waitsFor() {
        return hasOpened ? null : "the node starts, and reads its log back";
    }

    @Override
    public Mono<Void> end() {
        shutdown.begin();
        markEnded();
        NODES.remove(this);
        Duration limit = timeouts.stop()
                .plus(node.selfManaged().isPresent() ? LAST_REBUILD : Duration.ZERO)
                .plus(hasStore() ? LAST_SAVE : Duration.ZERO);
        return node.stop().timeout(limit, Mono.empty());
    }

    /** The start of the application may fail before there is a {@code NodeShutdown}. */
    @Override
    public void destroy() {
        end().toFuture().join();
    }

    @Override
    public void stop() {
        shutdown.begin();
        super.stop();
    }
}
