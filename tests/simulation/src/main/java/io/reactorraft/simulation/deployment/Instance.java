package io.reactorraft.simulation.deployment;

import io.reactorraft.Alarm;
import io.reactorraft.Discovery;
import io.reactorraft.DiscoveryStatus;
import io.reactorraft.GroupBegan;
import io.reactorraft.Leadership;
import io.reactorraft.RaftNode;
import io.reactorraft.SelfManagedGroup;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.VirtualCoordination;
import io.reactorraft.internal.check.OutcomeChecks.Compared;
import io.reactorraft.internal.discovery.node.SelfManagedNode;
import io.reactorraft.internal.node.LocalNode;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.processes.SimulatedProcess;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import io.reactorraft.testkit.internal.processes.VirtualInstance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** One process of the application: a node with a {@link Ledger}, the coordination with its {@link Jobs}, and a {@link Client}. */
final class Instance {
    /** After a pause, a process needs this long to find out what it has missed by its clock. */
    private static final long WAKING_NANOS = Stage.nanos(5);

    private final String name;
    private final Pod pod;
    private final SimulatedProcess process;
    private final Stage stage;
    private final SimulatedWorld world;
    private final Checks checks;
    private final Ledger ledger;
    private final RaftNode<Long, Long> node;
    private final SelfManagedGroup managed;
    private final Coordination coordination;
    private final Client client;
    private @Nullable GroupBegan group;
    private @Nullable LogStore log;
    private @Nullable InMemoryDisk disk;
    private String servedGroup = "";
    private long term;
    private long wakesNanos = Long.MIN_VALUE / 2;
    private boolean isStopping;
    private boolean wasSuspended;
    private boolean hasDiffered;
    private @Nullable LocalNode<?, ?> member;
    private long countedChecks;
    private long countedHashes;

    /**
     * What the controller gives an instance.
     *
     * @param zone empty: none
     * @param sessionTime null: the default
     */
    record Pod(
            String name,
            SimulatedProcess process,
            String zone,
            Discovery discovery,
            RaftMetrics metrics,
            @Nullable Duration sessionTime) {}

    Instance(Pod pod, Stage stage, Checks checks) {
        this.name = pod.name;
        this.pod = pod;
        this.process = pod.process;
        this.stage = stage;
        this.world = stage.world();
        this.checks = checks;
        this.ledger = new Ledger(
                name,
                checks.writes(),
                process,
                () -> stage.nanosUpTo(world.percent(10) ? stage.setup().longestRestoreMillis() : 10));
        Setup setup = stage.setup();
        this.node = VirtualInstance.create(
                process,
                new VirtualInstance.Settings(
                        setup.isFirstRollout() ? pod.discovery.forFirstRollout() : pod.discovery,
                        pod.zone.isEmpty() ? Map.of() : Map.of("zone", pod.zone),
                        setup.config(),
                        Duration.ofMillis(setup.settleMillis()),
                        setup.maxVoters(),
                        pod.metrics),
                ledger,
                Map.of("coordination", VirtualCoordination.newState()),
                this::newLog);
        this.managed = node.selfManaged().orElseThrow();
        this.coordination = pod.sessionTime == null
                ? VirtualCoordination.of(node, process)
                : VirtualCoordination.of(node, process, pod.sessionTime);
        this.client = new Client(this, stage, checks.writes());
    }

    private LogStore newLog() {
        disk = process.newDisk();
        log = new InMemoryLogStore(disk);
        return log;
    }

    void start() {
        world.tell(name, () -> "starts at " + address() + (pod.zone.isEmpty() ? "" : " in zone " + pod.zone));
        stage.add(this);
        managed.memberships().subscribe(id -> caughtUp());
        managed.onMembershipEnd(() -> Mono.fromRunnable(this::membershipEnded));
        node.leadership().subscribe(this::shows);
        node.closed().subscribe(this::closed, this::closed);
        node.start().subscribe(nothing -> {}, failure -> {}); // closed() tells why
        managed.readinessChanged();
        new Jobs(this, coordination, stage, checks.holders()).begin();
    }

    /** Runs after every event, because the status shows a difference only from the next tick on, and only during one membership. */
    void lookForDifferences() {
        LocalNode<?, ?> now = ((SelfManagedNode<?, ?>) node).member();
        if (now == null) {
            return;
        }
        if (!now.equals(member)) {
            member = now;
            countedChecks = 0;
            countedHashes = 0;
        }
        Compared compared = now.applier().application().checks().compared();
        if (compared.checks() > countedChecks || compared.hashes() > countedHashes) {
            stage.count(Reached.COMPARED_CHECK, compared.checks() - countedChecks);
            stage.count(Reached.COMPARED_HASH, compared.hashes() - countedHashes);
            countedChecks = compared.checks();
            countedHashes = compared.hashes();
        }
        List<Alarm> differences =
                now.applier().application().checks().alarms(now.applier().view());
        if (!differences.isEmpty() && !hasDiffered) {
            hasDiffered = true;
            world.tell(name, () -> "shows " + differences);
            if (!checks.writes().hasDispute()) {
                world.violation("a false alarm: " + name + " shows " + differences);
            }
        }
    }

    /** Whether it has reported another outcome or hash than its group's. */
    boolean hasDiffered() {
        return hasDiffered;
    }

    /** Whether its requests must not end with {@code Stopped}. */
    boolean mustServe() {
        lookForDifferences();
        return !isStopping && !hasDiffered;
    }

    private void caughtUp() {
        GroupBegan joined = status().group();
        if (joined == null || !joined.id().equals(servedGroup())) {
            world.violation(name + " has caught up with the group of " + servedGroup + ", and reports " + joined);
        } else {
            group = joined;
            checks.groups().joined(this, joined);
        }
    }

    private void membershipEnded() {
        world.tell(name, () -> "ends its membership");
        stage.count(Reached.MEMBERSHIP_ENDED);
        group = null;
    }

    private void shows(Leadership leadership) {
        world.tell(
                name,
                () -> "as " + node.id() + " is " + leadership.role() + " in term " + leadership.term() + " under "
                        + leadership.leaderId());
        checks.groups().shows(this, leadership, term);
        term = leadership.term();
    }

    private void closed(Object how) {
        group = null;
        if (!isStopping || how instanceof Throwable) {
            world.violation("the node of " + name + " ends by itself: " + how);
        }
    }

    /** SIGTERM: gives the vote away, serves for up to so long, stops the node, and then runs {@code exit}. */
    void stop(long drainNanos, Runnable exit) {
        world.tell(name, () -> "is told to stop");
        isStopping = true;
        process.after(0, () -> {
            if (drainNanos > 0) {
                node.prepareToStop().subscribe();
            }
            process.after(drainNanos, () -> node.stop().subscribe(nothing -> {}, this::closed, exit));
        });
    }

    /** The state of its ledger. A member of a whole group may still be restoring its leader's snapshot. */
    Line awaitState() {
        stage.await(2 * stage.setup().longestRestoreMillis(), () -> ledger.state() != null);
        return ledger.whole("the end");
    }

    /** An operator says that no member runs at this address. */
    void bootstrapWithout(String address) {
        world.tell(name, () -> "is told to bootstrap without " + address);
        managed.bootstrapWithout(address)
                .subscribe(nothing -> {}, refusal -> world.violation(name + " does not stop waiting: " + refusal));
    }

    /** Ends the process, and its machine too if that {@code vanishes}. */
    void end(boolean vanishes) {
        world.tell(name, () -> vanishes ? "vanishes" : "ends");
        stage.remove(this);
        if (vanishes) {
            process.vanish();
        } else {
            process.kill();
        }
    }

    void pause(long nanos) {
        world.tell(name, () -> "stands still for " + Duration.ofNanos(nanos));
        stage.count(Reached.PAUSE);
        process.pause(nanos);
        wakesNanos = world.now() + process.pausedForNanos();
    }

    /** As {@link #pause}, and its monotonic clock stands still too. No lock is safe against that. */
    void suspend(long nanos) {
        world.tell(name, () -> "is suspended");
        wasSuspended = true;
        process.suspend(nanos);
        pause(nanos);
    }

    boolean wasSuspended() {
        return wasSuspended;
    }

    boolean standsStill() {
        return stoodStillSince(world.now());
    }

    boolean stoodStillSince(long nanos) {
        return wakesNanos + WAKING_NANOS > nanos;
    }

    /** The group in which the instance has caught up, until that membership ends. */
    @Nullable
    GroupBegan group() {
        return group;
    }

    /** The id of the group whose state the instance has, or had last. It serves requests before it has caught up. */
    String servedGroup() {
        if (log != null && hasState()) {
            servedGroup = VirtualInstance.groupOf(log);
        }
        return servedGroup;
    }

    /** The disk of its latest membership. */
    InMemoryDisk disk() {
        return Objects.requireNonNull(disk);
    }

    /** Where the log of its latest membership begins. */
    long firstIndex() {
        return log == null ? 0 : VirtualInstance.firstIndexOf(log);
    }

    boolean hasState() {
        return status().phase() == DiscoveryStatus.Phase.MEMBER;
    }

    DiscoveryStatus status() {
        return managed.status();
    }

    boolean votes() {
        return node.membership().members().stream()
                .anyMatch(member -> !member.learner() && member.id().equals(node.id()));
    }

    boolean leads() {
        return node.status().leadership().leading();
    }

    boolean isStopping() {
        return isStopping;
    }

    String name() {
        return name;
    }

    String address() {
        return process.address();
    }

    String zone() {
        return pod.zone;
    }

    SimulatedProcess process() {
        return process;
    }

    RaftNode<Long, Long> node() {
        return node;
    }

    SelfManagedGroup managed() {
        return managed;
    }

    boolean hasAlarm(Alarm.Kind kind) {
        return node.status().alarms().stream().anyMatch(alarm -> alarm.kind() == kind);
    }

    Coordination coordination() {
        return coordination;
    }

    Ledger ledger() {
        return ledger;
    }

    Client client() {
        return client;
    }

    @Override
    public String toString() {
        return name + " (" + node.id() + " at " + address() + ", " + status().phase() + ", "
                + node.status().leadership().role() + ", " + node.status().alarms() + ")";
    }
}
