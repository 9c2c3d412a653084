package io.reactorraft.spring.boot.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Spring passes over a job in silence if scheduling is off. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class MissingSchedulingTest {
    private static final String WARNING =
            "Closer.close() is not scheduled, since the application lacks @EnableScheduling";

    static class Closer {
        @LeaderOnly
        @Scheduled(cron = "0 0 3 * * *")
        void close() {}
    }

    @EnableScheduling
    static class Scheduling {}

    @Test
    void onlyAJobWithoutSchedulingIsWarnedOf(CapturedOutput log) {
        TestMember.application()
                .withUserConfiguration(Scheduling.class, Closer.class)
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(log).doesNotContain(WARNING);

        TestMember.application()
                .withUserConfiguration(Closer.class)
                .run(context -> assertThat(log).contains(WARNING));
    }
}
