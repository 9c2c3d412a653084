package io.reactorraft.spring.boot;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.JobStatus;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;

/** A {@link TestMember} whose group remembers jobs. */
final class JobApplication {
    private JobApplication() {}

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class Scheduling {}

    /** For one run. */
    static ApplicationContextRunner withMemory() {
        return TestMember.application()
                .withConfiguration(AutoConfigurations.of(
                        RaftJobsAutoConfiguration.class,
                        RaftJobsActuatorAutoConfiguration.class,
                        PropertyPlaceholderAutoConfiguration.class,
                        TaskSchedulingAutoConfiguration.class))
                .withUserConfiguration(Scheduling.class);
    }

    static Map<String, JobStatus> jobs(ApplicationContext context) {
        return context
                .getBean(Coordination.class)
                .admin()
                .jobs()
                .blockOptional(Soon.LIMIT)
                .orElseThrow()
                .items()
                .stream()
                .collect(Collectors.toMap(JobStatus::id, job -> job));
    }

    /** Waits until the group says so of the job. */
    static JobStatus await(ApplicationContext context, String id, Predicate<JobStatus> reached) {
        return Objects.requireNonNull(Awaitility.await(id)
                .atMost(Soon.LIMIT)
                .ignoreExceptions()
                .until(() -> jobs(context).get(id), job -> job != null && reached.test(job)));
    }

    static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        return Objects.requireNonNull(queue.poll(Soon.LIMIT.toSeconds(), TimeUnit.SECONDS), "nothing came in time");
    }
}
