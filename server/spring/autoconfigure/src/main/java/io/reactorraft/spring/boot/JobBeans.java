package io.reactorraft.spring.boot;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.boot.internal.jobs.JobListener;
import io.reactorraft.spring.boot.internal.jobs.JobProperties;
import io.reactorraft.spring.boot.internal.jobs.JobReadiness;
import io.reactorraft.spring.boot.internal.jobs.RunningJobs;
import io.reactorraft.spring.boot.internal.jobs.RuntimeJobs;
import io.reactorraft.spring.boot.internal.leader.LeaderOnlyProcessor;
import io.reactorraft.spring.boot.internal.node.NodeReadiness;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/** The beans for jobs that an application has in every form, and also with {@code reactor-raft.enabled=false}. */
@ConditionalOnClass(Coordination.class)
@EnableConfigurationProperties(JobProperties.class)
class JobBeans {
    @Bean
    @Lazy(false)
    JobReadiness raftJobReadiness(
            ApplicationContext context, JobProperties properties, ObjectProvider<LeaderOnlyProcessor> leaderOnly) {
        JobReadiness readiness = new JobReadiness(context, NodeReadiness.waitsIn(context), properties.readyTimeout());
        leaderOnly.ifAvailable(found -> found.guards().readyAfter(readiness.ready()));
        return readiness;
    }

    @Bean
    @Lazy
    RunningJobs raftRunningJobs(ObjectProvider<Coordination> coordination, ObjectProvider<JobListener> listeners) {
        return new RunningJobs(
                coordination.getIfAvailable(), listeners.orderedStream().toList());
    }

    /** The bean has a full name, because Spring would give the short one to a class {@code RaftJobs} of the application. */
    @Bean("io.reactorraft.RaftJobs")
    @Lazy
    RaftJobs raftRuntimeJobs(
            RunningJobs running,
            ObjectProvider<LeaderOnlyProcessor> leaderOnly,
            JobReadiness readiness,
            JobProperties properties,
            ConfigurableApplicationContext context) {
        LeaderOnlyProcessor processor = leaderOnly.getIfAvailable();
        return new RuntimeJobs(
                running,
                processor == null ? null : processor.guards(),
                readiness.ready(),
                properties.threads(),
                context::isClosed);
    }
}
