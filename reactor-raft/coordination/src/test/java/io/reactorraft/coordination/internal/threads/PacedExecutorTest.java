package io.reactorraft.coordination.internal.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.test.scheduler.VirtualTimeScheduler;

class PacedExecutorTest {

    @Test
    void onlyTasksThatFollowAnotherCloselyWait() {
        VirtualTimeScheduler time = VirtualTimeScheduler.create();
        PacedExecutor executor = new PacedExecutor(time);
        List<Integer> done = new ArrayList<>();
        List.of(1, 2, 3).forEach(task -> executor.execute(() -> done.add(task)));
        assertThat(done).containsExactly(1);
        time.advanceTimeBy(PacedExecutor.PAUSE);
        assertThat(done).containsExactly(1, 2, 3);
        time.advanceTimeBy(PacedExecutor.PAUSE);
        executor.execute(() -> done.add(4));
        assertThat(done).endsWith(4);
    }
}
