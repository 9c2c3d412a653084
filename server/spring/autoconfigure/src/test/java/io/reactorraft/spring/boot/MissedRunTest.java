package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.internal.jobs.LeaderOnlyProcessor;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Objects;
import java.util.concurrent.ScheduledFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.SimpleTriggerContext;

/** A daily job is due while nobody leads. It is written as the page about Spring Boot advises. */
class MissedRunTest {

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class Scheduling {}

    static class Daily {
        /** As the replicated state or a database has it. */
        private boolean isDone;

        private int worked;

        int worked() {
            return worked;
        }

        @LeaderOnly
        @Scheduled(cron = "0 */20 3 * * *")
        void run() {
            if (!isDone) {
                worked++;
                isDone = true;
            }
        }
    }

    /** Keeps the task, so that the test can play a night. */
    static class Clock extends ThreadPoolTaskScheduler {
        private static final long serialVersionUID = 1;

        private transient @Nullable Runnable task;
        private transient @Nullable Trigger trigger;

        @Override
        public @Nullable ScheduledFuture<?> schedule(Runnable due, Trigger when) {
            task = due;
            trigger = when;
            return null;
        }

        LocalDateTime runAfter(LocalDateTime last) {
            var at = last.atZone(ZoneId.systemDefault()).toInstant();
            var next = Objects.requireNonNull(trigger).nextExecution(new SimpleTriggerContext(at, at, at));
            Objects.requireNonNull(task).run();
            return LocalDateTime.ofInstant(Objects.requireNonNull(next), ZoneId.systemDefault());
        }
    }

    @Test
    void theNextLeaderMakesUpForIt() {
        SettableLeadership leadership = new SettableLeadership();
        new ApplicationContextRunner()
                .withBean(LeaderOnlyProcessor.class, LeaderOnlyProcessor::new)
                .withBean(SettableLeadership.class, () -> leadership)
                .withBean("taskScheduler", Clock.class)
                .withBean(Daily.class)
                .withUserConfiguration(Scheduling.class)
                .run(context -> {
                    Daily daily = context.getBean(Daily.class);
                    Clock clock = context.getBean(Clock.class);
                    LocalDateTime first = clock.runAfter(LocalDateTime.of(2026, 3, 2, 0, 0));
                    assertThat(first).isEqualTo(LocalDateTime.of(2026, 3, 2, 3, 0));
                    assertThat(daily.worked()).as("nobody leads").isZero();
                    leadership.lead(1);
                    LocalDateTime second = clock.runAfter(first);
                    assertThat(second).isEqualTo(first.plusMinutes(20));
                    assertThat(daily.worked()).isEqualTo(1);
                    clock.runAfter(second);
                    assertThat(daily.worked()).isEqualTo(1);
                });
    }
}
