package io.reactorraft.spring.boot.internal.discovery;

import io.reactorraft.Alarm;
import io.reactorraft.DiscoveryStatus;
import io.reactorraft.GroupBegan;
import io.reactorraft.SelfManagedGroup;
import io.reactorraft.StoreStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Describes the state of discovery to an operator, who needs to know why an instance has no group and what to do about
 * it. The health indicator and the actuator endpoint show the same details from this class. Health, and the error of a
 * start that has timed out, also use its reason.
 *
 * <p><b>Threads.</b> Any. The class has no state and never blocks.
 */
public final class DiscoveryReport {
    /** The kinds of alarm that explain why an instance waits, and that say what to do. */
    private static final Set<Alarm.Kind> WAITS = Set.of(
            Alarm.Kind.NOT_LISTED,
            Alarm.Kind.NOT_FOUNDED,
            Alarm.Kind.NO_MAJORITY,
            Alarm.Kind.NO_LEASE,
            Alarm.Kind.STORE_UNREADABLE);

    private DiscoveryReport() {}

    /**
     * Returns the {@code discovery} section of health and of the endpoint, as plain maps and lists that every JSON
     * mapper can write.
     */
    public static Map<String, Object> document(SelfManagedGroup managed) {
        DiscoveryStatus status = managed.status();
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("phase", status.phase().name());
        if (status.address() != null) {
            document.put("address", status.address());
        }
        document.put("listed", status.listed());
        document.put(
                "waitsFor",
                status.waitsFor().stream()
                        .map(wait -> Map.of("address", wait.address(), "reason", wait.reason()))
                        .toList());
        GroupBegan group = status.group();
        if (group != null) {
            document.put("bootstrap", document(group));
        }
        document.put("savedStates", status.savedStates());
        managed.store().ifPresent(store -> document.put("store", document(store)));
        return document;
    }

    private static Map<String, Object> document(StoreStatus store) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("hasLease", store.hasLease());
        if (store.savedAt() != null) {
            document.put("savedAt", store.savedAt().toString());
        }
        document.put("savedBytes", store.savedBytes());
        return document;
    }

    private static Map<String, Object> document(GroupBegan group) {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("time", group.time().toString());
        document.put("state", group.origin().description());
        document.put("by", group.founderId());
        document.put("firstTerm", group.firstTerm());
        return document;
    }

    /**
     * Returns why this instance knows no leader or is not ready. Alarms are preferred, because they name the cause.
     * Without such an alarm, the reason describes the phase of discovery.
     */
    public static String reason(SelfManagedGroup group, List<Alarm> alarms) {
        DiscoveryStatus status = group.status();
        String advice = alarms.stream()
                .filter(alarm -> WAITS.contains(alarm.kind()))
                .map(DiscoveryReport::sentence)
                .collect(Collectors.joining("; "));
        if (!advice.isEmpty()) {
            return advice;
        }
        String waits =
                status.waitsFor().stream().map(wait -> "; " + wait.reason()).collect(Collectors.joining());
        return (group.store().isPresent() ? phaseWithStore(status.phase()) : phase(status.phase())) + waits;
    }

    /** Makes a sentence of an alarm. Most messages have no subject, because the log puts the instance's id in front. */
    private static String sentence(Alarm alarm) {
        return alarm.kind() == Alarm.Kind.NO_MAJORITY ? alarm.message() : "this instance " + alarm.message();
    }

    private static String phaseWithStore(DiscoveryStatus.Phase phase) {
        return switch (phase) {
            case UNLISTED -> "this instance has not chosen its address yet";
            case SETTLING, SEARCHING ->
                "this instance looks for its group in the database, and begins a group once no lease is in force";
            case MEMBER -> "no leader with the group's lease is known";
            case JOINING, ENDING -> phase(phase);
        };
    }

    private static String phase(DiscoveryStatus.Phase phase) {
        return switch (phase) {
            case UNLISTED -> "the discovery does not list this instance yet";
            case SETTLING ->
                "this instance has found no group, and waits for reactor-raft.discovery.settle before it may bootstrap a group";
            case SEARCHING ->
                "this instance has found no group, and asks the listed instances which of them bootstraps a group";
            case JOINING -> "this instance joins its group, and has not caught up yet";
            case MEMBER -> "no leader is known";
            case ENDING -> "this instance ends its membership";
        };
    }
}
