package io.reactorraft.spring.boot;

import io.reactorraft.spring.boot.internal.form.HealthAlarms;
import io.reactorraft.spring.boot.internal.form.HealthReport;
import io.reactorraft.spring.boot.internal.form.Runner;
import io.reactorraft.spring.boot.internal.monitoring.WaitingStatus;
import java.util.List;
import java.util.Map;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroupsPostProcessor;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

/** Says in the health of the application how the node, the client or the host is. */
@AutoConfiguration(
        after = {RaftAutoConfiguration.class, RaftClientAutoConfiguration.class, RaftHostAutoConfiguration.class})
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@ConditionalOnBean(Runner.class)
@ConditionalOnEnabledHealthIndicator("raft")
public class RaftHealthAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(name = "raftHealthIndicator")
    HealthIndicator raftHealthIndicator(
            Map<String, Runner> injected, List<HealthAlarms> alarms, ApplicationContext context) {
        List<Runner> runners = Runner.ownOf(injected, context);
        return () -> {
            HealthReport report = HealthReport.of(runners).with(alarms);
            return Health.status(report.status().name())
                    .withDetails(report.details())
                    .build();
        };
    }

    @Bean
    @ConditionalOnMissingBean(name = "raftWaitingStatus")
    HealthEndpointGroupsPostProcessor raftWaitingStatus() {
        return groups -> WaitingStatus.addTo(groups);
    }
}
