package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.spring.boot.internal.leader.LeaderOnlyProcessor;
import io.reactorraft.spring.boot.internal.leader.MarkedMethod;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;

/**
 * Fails the start if the group cannot record the runs of a job, because its firings could then be lost or run twice. It also checks the
 * beans that will be created later. Runs on the thread that creates beans.
 */
public record RecordableJobs(ListableBeanFactory beans, LeaderOnlyProcessor leaderOnly)
        implements SmartInitializingSingleton {

    @Override
    public void afterSingletonsInstantiated() {
        for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
            for (MarkedMethod job : leaderOnly.jobsToRecord(name)) {
                require(job, name, beans);
                requireOurScheduling(job);
            }
        }
    }

    /** Throws if the method or its bean keeps the group from recording the job. */
    static void require(MarkedMethod job, String beanName, BeanFactory beans) {
        if (job.isAsync()) {
            throw refusal(job, "an @Async method returns before its run has ended. Remove @Async");
        }
        boolean hasOneName = beans.containsBean(beanName) && !beans.isPrototype(beanName);
        if (!hasOneName && job.annotation().jobId().isEmpty()) {
            throw refusal(job, "its bean is a prototype or has no name. Give the job a jobId");
        }
    }

    private void requireOurScheduling(MarkedMethod job) {
        for (String name : beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, true, false)) {
            if (!beans.isTypeMatch(name, JobSchedulingProcessor.class)) {
                throw refusal(job, "the bean '" + name + "' schedules it. Use @EnableScheduling instead of that bean");
            }
        }
    }

    private static IllegalStateException refusal(MarkedMethod job, String causeAndCure) {
        return new IllegalStateException("The group cannot record the runs of the @LeaderOnly job "
                + job.type().getName() + "." + job.method().getName() + ", since " + causeAndCure
                + ". If a firing may be lost or run twice, set remember = false instead");
    }
}
