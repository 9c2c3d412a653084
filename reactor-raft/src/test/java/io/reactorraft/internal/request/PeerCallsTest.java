package io.reactorraft.internal.request;

import io.reactorraft.spi.Transport.NotSentException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import reactor.test.publisher.TestPublisher;
import reactor.test.scheduler.VirtualTimeScheduler;

class PeerCallsTest {
    private static final Duration LIMIT = Duration.ofSeconds(1);
    private static final Duration SOON = Duration.ofMinutes(1);

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final TestPublisher<String> call =
            TestPublisher.createNoncompliant(TestPublisher.Violation.DEFER_CANCELLATION);
    private final Mono<String> limited = PeerCalls.within(call.mono(), LIMIT, Mono.just("no answer"), time);

    @Test
    void aFailureInTimeIsTheAnswer() {
        StepVerifier.create(limited)
                .then(() -> call.error(new NotSentException("not connected")))
                .expectError(NotSentException.class)
                .verify(SOON);
    }

    @Test
    void aFailureAfterTheLimitIsNotLoggedAsDropped() {
        StepVerifier.create(limited)
                .then(() -> {
                    time.advanceTimeBy(LIMIT);
                    call.error(new NotSentException("not connected"));
                })
                .expectNext("no answer")
                .expectComplete()
                .verifyThenAssertThat(SOON)
                .hasNotDroppedErrors();
    }
}
