package io.reactorraft.spring.boot.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spring.LeaderOnly;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import reactor.core.publisher.Flux;

@Tag("slow")
class JobSchedulerTest {
    @RegisterExtension
    final Pods pods = new Pods();

    private final Set<String> begun = ConcurrentHashMap.newKeySet();

    /** Spring parks a thread on a publisher with a fixed delay. */
    class Endless {
        @LeaderOnly(remember = false)
        @Scheduled(fixedDelay = 10)
        Flux<Object> deliver() {
            return Flux.never().doFirst(() -> begun.add("deliver"));
        }

        @LeaderOnly(remember = false)
        @Scheduled(fixedDelay = 10)
        Flux<Object> poll() {
            return Flux.never().doFirst(() -> begun.add("poll"));
        }

        @Scheduled(fixedDelay = 10)
        Flux<Object> everywhere() {
            return Flux.never().doFirst(() -> begun.add("everywhere"));
        }
    }

    class Report {
        @LeaderOnly
        @Scheduled(fixedDelay = 10)
        void write() {
            begun.add(Thread.currentThread().getName());
        }
    }

    @Test
    void noJobWaitsForTheThreadOfAnother() {
        Pods.Pod pod = pods.start(Pods.ALONE, new Endless(), new Report());
        Pods.await("the endless jobs", () -> begun.containsAll(Set.of("deliver", "poll", "everywhere")));

        begun.clear();

        Pods.await("another report", () -> !begun.isEmpty());
        assertThat(pod.bean(TaskScheduler.class))
                .as("the scheduler of the other methods")
                .isInstanceOfSatisfying(
                        ThreadPoolTaskScheduler.class,
                        pool -> assertThat(pool.getPoolSize()).isOne());
    }

    static class Twice {
        @LeaderOnly(jobId = "twice")
        @Scheduled(cron = "0 0 3 * * *")
        @Scheduled(cron = "0 0 15 * * *")
        void run() {}
    }

    @Test
    void eachScheduleOfAMethodKeepsItsId() {
        Pods.Pod pod = pods.start(Pods.ALONE, new Twice());

        assertThat(pod.job("twice", _ -> true).schedule()).contains("0 0 3 ");
        assertThat(pod.job("twice-2", _ -> true).schedule()).contains("0 0 15 ");
    }

    @Test
    void aSchedulerOfTheApplicationKeepsTheJobs() {
        ThreadPoolTaskScheduler own = new ThreadPoolTaskScheduler();
        own.setThreadNamePrefix("own-");

        pods.start(Pods.ALONE, own, new Report());

        Pods.await("a report", () -> !begun.isEmpty());
        assertThat(begun).containsExactly("own-1");
    }
}
