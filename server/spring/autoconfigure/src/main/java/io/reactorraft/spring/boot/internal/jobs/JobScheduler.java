package io.reactorraft.spring.boot.internal.jobs;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.task.ThreadPoolTaskSchedulerBuilder;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * The scheduler of the {@code @LeaderOnly} jobs, with a thread for each job. Spring Boot's scheduler has one thread, which a long job or an
 * infinite {@code Flux} would keep from all others. That pool is not enlarged instead, because the application's other scheduled methods may
 * rely on never overlapping. Spring Boot's properties, customizers and task decorators for thread pools apply to both.
 */
public final class JobScheduler extends ThreadPoolTaskScheduler {
    static final String BEAN = "raftJobScheduler";

    private static final long serialVersionUID = 1;

    public JobScheduler(ObjectProvider<ThreadPoolTaskSchedulerBuilder> boot) {
        boot.ifUnique(builder -> builder.configure(this));
        setThreadNamePrefix(getThreadNamePrefix() + "raft-");
    }
}
