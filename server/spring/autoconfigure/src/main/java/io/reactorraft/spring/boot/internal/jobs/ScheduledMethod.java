package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.coordination.Job;
import java.lang.reflect.Method;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.springframework.scheduling.SchedulingAwareRunnable;
import reactor.core.publisher.Sinks;

/**
 * One {@code @Scheduled} of a {@link io.reactorraft.spring.LeaderOnly} method that the group remembers.
 *
 * @param job still without its owner and its end
 * @param leadership the text in the annotation
 * @param bean the proxy
 * @param task calls the method as Spring would, with Spring's observation
 * @param scheduler the qualifier of the scheduler, or empty
 * @param oneAtATime keeps the first claimed run behind the last run from before the group remembered jobs
 * @param destroyed completes with the end of the bean
 */
record ScheduledMethod(
        Job job,
        String leadership,
        Object bean,
        Method method,
        Runnable task,
        String scheduler,
        Lock oneAtATime,
        Sinks.Empty<Void> destroyed) {

    static ScheduledMethod of(Job job, String leadership, Object bean, Method method, Runnable task, String scheduler) {
        return new ScheduledMethod(job, leadership, bean, method, task, scheduler, new ReentrantLock(), Sinks.empty());
    }

    /** A task for the scheduler that the annotation names. Spring's actuator shows it by the name of the method. */
    Runnable asTask(Runnable work) {
        return new SchedulingAwareRunnable() {
            @Override
            public void run() {
                oneAtATime.lock();
                try {
                    work.run();
                } finally {
                    oneAtATime.unlock();
                }
            }

            @Override
            public String getQualifier() {
                return scheduler;
            }

            @Override
            public String toString() {
                return method.getDeclaringClass().getName() + "." + method.getName();
            }
        };
    }
}
