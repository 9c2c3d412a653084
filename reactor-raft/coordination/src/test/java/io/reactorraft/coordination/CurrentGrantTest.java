package io.reactorraft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

class CurrentGrantTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final TestCoordination group = new TestCoordination();

    @AfterEach
    void close() {
        group.close();
    }

    @Test
    void theGrantIsPresentWhileThisInstanceLeads() {
        Election feed = group.join("one").leadership("feed");
        assertThat(feed.grant()).isEmpty();

        StepVerifier.create(feed.whileLeader(grant -> Flux.just(grant).concatWith(Flux.never())))
                .assertNext(grant -> assertThat(feed.grant()).contains(grant))
                .thenCancel()
                .verify(PATIENCE);

        group.await(state -> StateFacts.leader(state, "feed").isEmpty());
        assertThat(feed.grant()).isEmpty();
    }
}
