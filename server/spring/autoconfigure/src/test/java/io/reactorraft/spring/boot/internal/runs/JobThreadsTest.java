package io.reactorraft.spring.boot.internal.runs;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spring.boot.Soon;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import reactor.test.scheduler.VirtualTimeScheduler;

class JobThreadsTest {
    private final List<Runnable> queue = new ArrayList<>();
    private final JobThreads threads = new JobThreads(queue::add);

    @Test
    void withdrawnTurnsDoNotFillTheQueueOfAThreadThatHangs() {
        List<Integer> ran = new ArrayList<>();
        IntStream.range(0, 100).forEach(i -> {
            Runnable turn = () -> ran.add(i);
            threads.add(turn);
            if (i < 98) {
                threads.withdraw(turn);
            }
        });
        assertThat(queue).hasSize(2);
        queue.forEach(Runnable::run);
        assertThat(ran).containsExactly(98, 99);
    }

    @Test
    void onlySoManyThreadsGetAStandInWhichEndsWhenTheThreadIsBack() {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        CompletableFuture<Void> isBack = new CompletableFuture<>();
        IntStream.range(0, JobThreads.MAX_STAND_INS + 3).forEach(i -> threads.replace(isBack));
        List<Thread> standIns = Thread.getAllStackTraces().keySet().stream()
                .filter(each -> !before.contains(each) && each.getName().equals("raft-job-stand-in"))
                .toList();
        isBack.complete(null);
        assertThat(standIns).hasSize(JobThreads.MAX_STAND_INS);
        Awaitility.await().atMost(Soon.LIMIT).until(() -> standIns.stream().noneMatch(Thread::isAlive));
    }

    @Test
    void aTaskThatTheExecutorDropsIsReplaced() {
        VirtualTimeScheduler time = VirtualTimeScheduler.getOrSet();
        AtomicInteger runs = new AtomicInteger();
        try {
            threads.add(runs::incrementAndGet);
            queue.clear();
            time.advanceTimeBy(JobThreads.RECOUNT_AFTER.multipliedBy(1_023));
            assertThat(queue).hasSize(10);
            while (!queue.isEmpty()) {
                queue.remove(0).run();
            }
            assertThat(runs).hasValue(1);
        } finally {
            VirtualTimeScheduler.reset();
        }
    }
}
