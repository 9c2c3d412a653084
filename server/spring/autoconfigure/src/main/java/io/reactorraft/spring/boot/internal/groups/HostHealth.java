package io.reactorraft.spring.boot.internal.groups;

import io.reactorraft.RaftNode;
import io.reactorraft.spring.boot.internal.form.HealthReport;
import io.reactorraft.spring.boot.internal.form.HealthReport.Status;
import io.reactorraft.spring.boot.internal.node.NodeHealth;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The health of a host is that of its worst node. Its size does not grow with the number of groups. */
final class HostHealth {
    /** Each list of the details has so many lines at most. */
    static final int MAX_LINES = 10;

    private record Group(String id, HealthReport health) {
        Status status() {
            return health.status();
        }

        String trouble() {
            return "group '" + id + "' is " + status() + ": " + health.details().get("reason");
        }
    }

    private HostHealth() {}

    static HealthReport of(Collection<RaftNode<?, ?>> nodes, boolean isStopped) {
        if (isStopped) {
            return new HealthReport(Status.OUT_OF_SERVICE, Map.of("reason", "the host was stopped"));
        }
        List<Group> groups = nodes.stream()
                .map(node -> new Group(node.groupId(), NodeHealth.ofHosted(node)))
                .toList();
        List<Group> worst = groups.stream()
                .filter(group -> group.status() != Status.UP)
                .sorted(Comparator.comparing(Group::status).reversed())
                .limit(MAX_LINES)
                .toList();
        List<String> alarms = nodes.stream()
                .flatMap(node -> node.status().alarms().stream()
                        .map(alarm -> "group '" + node.groupId() + "': " + alarm.message()))
                .limit(MAX_LINES)
                .toList();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put(
                "groups",
                groups.stream()
                        .collect(Collectors.groupingBy(
                                group -> group.status().name(), TreeMap::new, Collectors.counting())));
        if (!alarms.isEmpty()) {
            details.put("alarmsOfGroups", alarms);
        }
        if (worst.isEmpty()) {
            return new HealthReport(Status.UP, details);
        }
        details.put("groupsInTrouble", worst.stream().map(Group::trouble).toList());
        details.put("reason", worst.get(0).trouble());
        return new HealthReport(worst.get(0).status(), details);
    }
}
