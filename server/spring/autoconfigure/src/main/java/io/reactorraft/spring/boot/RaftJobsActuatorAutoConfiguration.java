package io.reactorraft.spring.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.internal.placement.JobList;
import io.reactorraft.spring.boot.internal.form.Instance;
import io.reactorraft.spring.boot.internal.jobs.JobProperties;
import io.reactorraft.spring.boot.internal.jobs.RememberedJobs;
import io.reactorraft.spring.boot.internal.jobs.RunningJobs;
import io.reactorraft.spring.boot.internal.leader.LeaderOnlyProcessor;
import io.reactorraft.spring.boot.internal.locks.CoordinationCalls;
import io.reactorraft.spring.boot.internal.monitoring.CallMeters;
import io.reactorraft.spring.boot.internal.monitoring.EndpointAccess;
import io.reactorraft.spring.boot.internal.monitoring.JobMeters;
import io.reactorraft.spring.boot.internal.monitoring.JobsEndpoint;
import io.reactorraft.spring.boot.internal.monitoring.LockMeters;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import reactor.core.publisher.Mono;

/** Adds the meters of {@code @LeaderOnly} methods, jobs and locks, and {@code /actuator/raftjobs} where the application exposes it. */
@AutoConfiguration(
        after = RaftJobsAutoConfiguration.class,
        afterName = {"org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration"
        })
@ConditionalOnBean(Instance.class)
public class RaftJobsActuatorAutoConfiguration {

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    @ConditionalOnSingleCandidate(MeterRegistry.class)
    static class CallMetersConfiguration {

        @Bean
        @Lazy(false)
        @ConditionalOnBean(LeaderOnlyProcessor.class)
        CallMeters raftCallMeters(MeterRegistry registry, LeaderOnlyProcessor leaderOnly) {
            CallMeters meters = new CallMeters(registry);
            leaderOnly.guards().listen(meters);
            return meters;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    @ConditionalOnSingleCandidate(MeterRegistry.class)
    @ConditionalOnBean({RunningJobs.class, Coordination.class})
    static class JobMetersConfiguration {
        @Bean
        @Lazy
        JobMeters raftJobMeters(MeterRegistry registry, Coordination coordination, JobProperties properties) {
            Mono<JobList> list = Mono.defer(() -> JobList.of(coordination.admin()))
                    .flatMap(jobs -> jobs.byId().isEmpty()
                            ? coordination.admin().remembersJobs().map(remembers -> new JobList(Map.of(), remembers))
                            : Mono.just(jobs));
            return new JobMeters(registry, list, properties.maxMetered());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    @ConditionalOnSingleCandidate(MeterRegistry.class)
    @ConditionalOnBean(CoordinationCalls.class)
    static class LockMetersConfiguration {

        @Bean
        @Lazy(false)
        LockMeters raftLockMeters(MeterRegistry registry, CoordinationCalls calls) {
            LockMeters meters = new LockMeters(registry);
            calls.waits().listen(meters::waited);
            return meters;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({WebEndpoint.class, ConditionalOnAvailableEndpoint.class})
    @ConditionalOnBean({Instance.class, Coordination.class})
    static class EndpointConfiguration {

        @Bean
        @ConditionalOnAvailableEndpoint
        @Conditional(EndpointAccess.ToJobs.class)
        JobsEndpoint raftJobsEndpoint(ObjectProvider<Coordination> coordination, ApplicationContext beans) {
            EndpointAccess access = EndpointAccess.ofJobs(beans.getEnvironment());
            access.warnIfOpen(beans, "run jobs and free locks");
            boolean hasMemory = beans.getBeanNamesForType(RememberedJobs.class, true, false).length > 0;
            return new JobsEndpoint(() -> coordination.getObject().admin(), hasMemory, access);
        }
    }
}
