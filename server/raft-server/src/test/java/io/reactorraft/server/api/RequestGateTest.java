package io.reactorraft.server.api;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import reactor.test.StepVerifier;

/** What waits for a member that starts. */
class RequestGateTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    @Test
    void aLongRecoveryEndsAWatch() {
        StepVerifier.withVirtualTime(new RequestGate()::openedForAWatch)
                .expectSubscription()
                .expectNoEvent(RequestGate.MAX_STALE_WATCH)
                .expectErrorMessage("this member still recovers its log, so the watch is not current")
                .verify(SOON);
    }
}
