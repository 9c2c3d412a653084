package io.reactorraft.spring.boot;

import static java.util.Objects.requireNonNull;

import java.util.Map;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/** What the starter's health indicator reports. */
public record RaftHealth(String status, Map<String, Object> details) {
    /** Asks the indicator. */
    public static RaftHealth of(BeanFactory beans) {
        Health health = requireNonNull(
                beans.getBean("raftHealthIndicator", HealthIndicator.class).health());
        return new RaftHealth(health.getStatus().getCode(), health.getDetails());
    }
}
