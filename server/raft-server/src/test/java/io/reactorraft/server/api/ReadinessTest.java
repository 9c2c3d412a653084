package io.reactorraft.server.api;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import reactor.test.StepVerifier;

/** What waits for a member that starts. */
class ReadinessTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    @Test
    void aLongRecoveryEndsAWatch() {
        StepVerifier.withVirtualTime(new Readiness()::openedForAWatch)
                .expectSubscription()
                .expectNoEvent(Readiness.LONGEST_STALE_WATCH)
                .expectErrorMessage("this member still recovers its log, so the watch is not current")
                .verify(SOON);
    }
}
