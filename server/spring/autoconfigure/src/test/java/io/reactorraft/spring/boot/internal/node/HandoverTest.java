package io.reactorraft.spring.boot.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

class HandoverTest {
    private final AtomicBoolean leads = new AtomicBoolean();
    private final AtomicInteger handovers = new AtomicInteger();

    @Test
    void aStoppingInstanceThatIsElectedHandsOverAgainButNotForEver() {
        StepVerifier.withVirtualTime(
                        () -> Handover.repeatWhile(leads::get, Mono.fromRunnable(handovers::incrementAndGet)))
                .thenAwait(Duration.ofMinutes(1))
                .then(() -> assertThat(handovers).hasValue(0))
                .then(() -> leads.set(true))
                .thenAwait(Handover.PAUSE)
                .then(() -> assertThat(handovers).hasValue(1))
                .thenAwait(Duration.ofMinutes(1))
                .expectComplete()
                .verify(Duration.ofMinutes(2));

        assertThat(handovers).hasValue(Handover.MAX_REPEATS);
    }
}
