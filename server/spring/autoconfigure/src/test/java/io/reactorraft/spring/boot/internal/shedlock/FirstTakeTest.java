package io.reactorraft.spring.boot.internal.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.boot.TestMember;
import java.time.Clock;
import java.time.Duration;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A take that has to wait for the first group. */
class FirstTakeTest {
    @AfterEach
    void realTime() {
        ClockProvider.setClock(Clock.systemUTC());
    }

    @Test
    void theTimesOfTheLockBeginAfterTheWait() {
        TestMember.application().run(context -> {
            MapLockProvider locks = new MapLockProvider(
                    () -> context.getBean(Coordination.class), null, () -> !context.isActive(), () -> {
                        ClockProvider.setClock(Clock.offset(Clock.systemUTC(), Duration.ofDays(1)));
                        return true;
                    });
            locks.lock(job()).orElseThrow().unlock();
            assertThat(locks.lock(job())).as("within lockAtLeastFor").isEmpty();
        });
    }

    private static LockConfiguration job() {
        return new LockConfiguration(ClockProvider.now(), "job", Duration.ofHours(2), Duration.ofHours(1));
    }
}
