package io.reactorraft.spring.boot.internal.runs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

class InterruptionsTest {
    private static ThreadPoolTaskScheduler pool(String prefix, boolean waits) {
        ThreadPoolTaskScheduler pool = new ThreadPoolTaskScheduler();
        pool.setThreadNamePrefix(prefix);
        pool.setWaitForTasksToCompleteOnShutdown(waits);
        return pool;
    }

    private static boolean isHit(TaskScheduler... schedulers) {
        return Interruptions.of(Stream.of(schedulers), () -> true, () -> true).haveHitThisThread();
    }

    @Test
    void onlyThePoolOfTheThreadCountsAndOnlyIfItDoesNotWait() {
        String own = Thread.currentThread().getName();
        assertThat(isHit(pool(own, false), pool("other-", true))).isTrue();
        assertThat(isHit(pool(own, true), pool("other-", false))).isFalse();
        try (SimpleAsyncTaskScheduler simple = new SimpleAsyncTaskScheduler()) {
            simple.setThreadNamePrefix(own);
            assertThat(isHit(simple)).isFalse();
        }
    }
}
