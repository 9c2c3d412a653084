package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.testkit.TestRaft;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;

/** A job whose runs the group cannot record fails the start, unless it says {@code remember = false}. */
class UnrecordableJobsTest {
    static class Nightly {
        @LeaderOnly
        @Scheduled(cron = "@daily")
        void send() {}
    }

    @Async
    static class Asynchronous extends Nightly {}

    @Lazy
    static class Later extends Asynchronous {}

    @Scope("prototype")
    static class Prototype extends Nightly {}

    @Async
    static class OptedOut {
        @LeaderOnly(remember = false)
        @Scheduled(cron = "@daily")
        void send() {}
    }

    private static void assertRefused(ApplicationContextRunner application, Class<?> job, String cure) {
        application
                .withUserConfiguration(job)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining(cure)
                        .hasStackTraceContaining("set remember = false"));
    }

    @Test
    void anAsyncMethodAndAPrototypeAreRefusedEvenIfTheirBeanIsMadeLater() {
        assertRefused(JobApplication.withMemory(), Asynchronous.class, "Remove @Async");
        assertRefused(JobApplication.withMemory(), Later.class, "Remove @Async");
        assertRefused(JobApplication.withMemory(), Prototype.class, "Give the job a jobId");
    }

    private static ApplicationContextRunner withOwnProcessor() {
        return JobApplication.withMemory().withBean("own", ScheduledAnnotationBeanPostProcessor.class);
    }

    @Test
    void aJobThatAnotherProcessorSchedulesIsRefused() {
        assertRefused(withOwnProcessor(), Nightly.class, "the bean 'own' schedules it");
        withOwnProcessor()
                .withUserConfiguration(OptedOut.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    private static ApplicationContextRunner withOwnNode() {
        TestRaft raft = new TestRaft();
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        RaftAutoConfiguration.class,
                        RaftCoordinationAutoConfiguration.class,
                        RaftJobsAutoConfiguration.class,
                        TaskSchedulingAutoConfiguration.class))
                .withUserConfiguration(JobApplication.Scheduling.class)
                .withBean(TestRaft.class, () -> raft)
                .withBean("node", RaftNode.class, raft::node, node -> node.setDependsOn("testRaft"));
    }

    @Test
    void aJobOnANodeWithoutTheCoordinationIsRefused() {
        assertRefused(withOwnNode(), Nightly.class, "Call part(\"coordination\", Coordination.state())");
        withOwnNode()
                .withUserConfiguration(OptedOut.class)
                .run(context -> assertThat(context).hasNotFailed());
    }
}
