package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.Alarm;
import io.reactorraft.DiscoveryStatus;
import io.reactorraft.Leadership;
import io.reactorraft.Peer;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftStatus;
import io.reactorraft.SelfManagedGroup;
import io.reactorraft.StoreStatus;
import io.reactorraft.spring.boot.internal.discovery.DiscoveryReport;
import io.reactorraft.spring.boot.internal.form.HealthReport;
import io.reactorraft.spring.boot.internal.form.HealthReport.Status;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The health of the node. */
public final class NodeHealth {
    /** While one of these lasts, this instance applies nothing, so no job can run on it. */
    private static final Set<Alarm.Kind> STOP_WORK =
            Set.of(Alarm.Kind.DISK_FULL, Alarm.Kind.DISK_STALLED, Alarm.Kind.SLOW_APPLY);

    private static final String ADVICE =
            ". Start them. Only if a majority has lost its data for good, let one survivor go on alone with "
                    + RecoveryProperties.FORCE;

    private final RaftNode<?, ?> node;
    private final @Nullable String ended;
    private final @Nullable NodeRunner runner;

    NodeHealth(RaftNode<?, ?> node, NodeRunner runner) {
        this(node, runner.ended(), runner);
    }

    private NodeHealth(RaftNode<?, ?> node, @Nullable String ended, @Nullable NodeRunner runner) {
        this.node = node;
        this.ended = ended;
        this.runner = runner;
    }

    /** The health of a node on a host. It has no runner of its own, and no property applies to it. */
    public static HealthReport ofHosted(RaftNode<?, ?> node) {
        Throwable failure = failureOf(node);
        return new NodeHealth(node, failure == null ? null : "the node failed: " + reason(failure), null).report();
    }

    /** What has ended the node; null if it has not failed. A node that has ended tells that at once. */
    public static @Nullable Throwable failureOf(RaftNode<?, ?> node) {
        AtomicReference<Throwable> failure = new AtomicReference<>();
        node.closed().subscribe(ending -> {}, failure::set).dispose();
        return failure.get();
    }

    /** The message, or the class of a failure that has none. */
    public static String reason(Throwable failure) {
        return Objects.requireNonNullElseGet(failure.getMessage(), failure::toString);
    }

    HealthReport report() {
        RaftStatus status = node.status();
        Leadership leadership = status.leadership();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("id", node.id());
        details.put("role", leadership.role().name());
        details.put("term", leadership.term());
        if (leadership.leaderId() != null) {
            details.put("leader", leadership.leaderId());
        }
        status.peers().forEach(peer -> describe(peer, details));
        List<String> alarms = status.alarms().stream().map(Alarm::message).toList();
        if (!alarms.isEmpty()) {
            details.put("alarms", alarms);
        }
        node.selfManaged().ifPresent(group -> details.put("discovery", DiscoveryReport.document(group)));
        String missing = ended != null ? ended : missing(status);
        if (missing != null) {
            details.put("reason", missing);
        }
        if (ended != null || isHalted(status)) {
            return new HealthReport(Status.DOWN, details);
        }
        if (missing == null) {
            return new HealthReport(Status.UP, details);
        }
        boolean waits = runner != null && runner.isGroupComing() && obstacle(status) == null;
        return new HealthReport(waits ? Status.WAITING : Status.OUT_OF_SERVICE, details);
    }

    private @Nullable String missing(RaftStatus status) {
        String waits = runner == null ? null : runner.waitsFor();
        if (waits != null) {
            return waits;
        }
        if (isHalted(status)) {
            return has(status, Alarm.Kind.OUTCOME_DIFFERS)
                    ? "this instance decides commands otherwise than its group"
                    : "the state machine failed on an entry";
        }
        String obstacle = obstacle(status);
        if (obstacle != null) {
            return obstacle;
        }
        SelfManagedGroup group = node.selfManaged().orElse(null);
        if (group != null) {
            boolean serves = group.status().phase() == DiscoveryStatus.Phase.MEMBER
                    && group.store().map(StoreStatus::hasLease).orElse(true)
                    && status.leadership().leaderId() != null;
            return serves ? null : DiscoveryReport.reason(group, status.alarms());
        }
        if (status.leadership().leaderId() != null) {
            return null;
        }
        for (Alarm alarm : status.alarms()) {
            if (alarm.kind() == Alarm.Kind.NOT_FOUNDED) {
                return alarm.message();
            }
        }
        if (runner == null && status.timers() == null) {
            return "the node was not started, or is still starting";
        }
        List<String> unreachable = status.peers().stream()
                .filter(peer -> peer.contact() != null && !peer.contact().reachable())
                .map(peer -> peer.member().id() + " at " + peer.member().address())
                .toList();
        return unreachable.isEmpty()
                ? "no leader is known"
                : "no leader is known; these members cannot be reached: " + String.join(", ", unreachable)
                        + (runner == null ? "" : ADVICE);
    }

    private static @Nullable String obstacle(RaftStatus status) {
        return status.alarms().stream()
                .filter(alarm -> STOP_WORK.contains(alarm.kind()))
                .map(alarm -> (alarm.kind() == Alarm.Kind.SLOW_APPLY ? "" : "this instance ") + alarm.message())
                .findFirst()
                .orElse(null);
    }

    private static boolean isHalted(RaftStatus status) {
        return has(status, Alarm.Kind.APPLIER_HALTED);
    }

    private static boolean has(RaftStatus status, Alarm.Kind kind) {
        return status.alarms().stream().anyMatch(alarm -> alarm.kind() == kind);
    }

    private static void describe(Peer peer, Map<String, Object> details) {
        Peer.Contact contact = peer.contact();
        if (contact != null) {
            String failure = contact.lastFailure();
            String state = contact.reachable()
                    ? "reachable"
                    : "unreachable since " + contact.since() + (failure == null ? "" : ": " + failure);
            details.put("member " + peer.member().id(), state);
        }
    }
}
