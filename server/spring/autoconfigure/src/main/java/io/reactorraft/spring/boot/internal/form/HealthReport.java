package io.reactorraft.spring.boot.internal.form;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The health of a node or a client, also in an application without the health module of Spring Boot. */
public record HealthReport(Status status, Map<String, Object> details) {

    /** The worst status of these runners, with its reason, and the details of all. */
    public static HealthReport of(List<Runner> runners) {
        return runners.stream().map(Runner::health).reduce(HealthReport::and).orElseThrow();
    }

    /** Adds these alarms to those of the node. */
    public HealthReport with(List<HealthAlarms> sources) {
        List<Object> alarms = new ArrayList<>(details.get("alarms") instanceof List<?> own ? own : List.of());
        sources.forEach(source -> alarms.addAll(source.alarms()));
        Map<String, Object> all = new LinkedHashMap<>(details);
        if (!alarms.isEmpty()) {
            all.put("alarms", alarms);
        }
        return new HealthReport(status, all);
    }

    private HealthReport and(HealthReport other) {
        HealthReport worse = other.status.compareTo(status) > 0 ? other : this;
        Map<String, Object> both = new LinkedHashMap<>(details);
        both.putAll(other.details);
        both.putAll(worse.details);
        return new HealthReport(worse.status, both);
    }

    /** The codes of Spring Boot, and one more. The best comes first. */
    public enum Status {
        /** A leader is known, and this instance can use its group. */
        UP,
        /** A group with discovery is on its way. The sum of the health leaves this code out. */
        WAITING,
        /** Something is missing that may come by itself, for instance a majority of the members. */
        OUT_OF_SERVICE,
        /** The node has ended or applies nothing further: somebody has to act. */
        DOWN
    }
}
