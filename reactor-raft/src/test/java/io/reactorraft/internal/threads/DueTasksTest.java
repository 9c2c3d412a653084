package io.reactorraft.internal.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class DueTasksTest {

    @Test
    void aMessageWaitsBehindAFewOfAThousandTicks() {
        Queue<Runnable> thread = new ArrayDeque<>();
        DueTasks timers = new DueTasks(thread::add);
        List<String> order = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            timers.execute(() -> order.add("tick"));
        }
        thread.add(() -> order.add("message"));

        while (!thread.isEmpty()) {
            thread.remove().run();
        }

        assertThat(order).hasSize(1_001).element(DueTasks.AT_A_TIME).isEqualTo("message");
    }
}
