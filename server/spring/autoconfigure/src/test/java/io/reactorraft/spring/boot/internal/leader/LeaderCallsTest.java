package io.reactorraft.spring.boot.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spring.boot.Soon;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import reactor.util.context.Context;

class LeaderCallsTest {
    private final LeaderCalls calls = new LeaderCalls();

    @Test
    void aHandoverBehindALongCallSkipsNoCallAndHoldsClaimsBackOnlyNowAndThen() {
        calls.begin(Context.empty());
        calls.begin(Context.empty());
        calls.countStreams(1);
        CompletableFuture<Void> stream =
                calls.refusing().doOnSuccess(now -> calls.end()).toFuture();
        StepVerifier.withVirtualTime(() -> calls.between(Mono.fromRunnable(() -> takes(false, false))))
                .then(() -> takes(true, true))
                .thenAwait(LeaderCalls.BEFORE_FIRST_HOLD)
                .then(() -> takes(true, false))
                .thenAwait(LeaderCalls.MAX_HOLD)
                .then(() -> takes(true, true))
                .thenAwait(LeaderCalls.BETWEEN_HOLDS)
                .then(() -> takes(true, false))
                .then(() -> assertThat(stream).isNotDone())
                .then(calls::end)
                .thenAwait(Duration.ofSeconds(1))
                .expectComplete()
                .verify(Soon.LIMIT);
        takes(true, true);
    }

    @Test
    void aHandoverForAPriorityWaitsForAStreamAndHoldsNothingBackMeanwhile() {
        calls.begin(Context.empty());
        calls.countStreams(1);
        CompletableFuture<Void> endOfStream = calls.refusing().toFuture();
        StepVerifier.withVirtualTime(() -> calls.whenIdle(Mono.fromRunnable(() -> takes(false, false))))
                .thenAwait(LeaderCalls.BEFORE_FIRST_HOLD)
                .then(() -> takes(true, true))
                .thenAwait(LeaderCalls.BETWEEN_HOLDS.multipliedBy(1_000))
                .then(() -> assertThat(endOfStream).isNotDone())
                .then(() -> calls.countStreams(-1))
                .then(calls::end)
                .expectComplete()
                .verify(Duration.ofMinutes(1));
        takes(true, true);
    }

    private void takes(boolean call, boolean run) {
        List<Boolean> taken = List.of(calls.begin(Context.empty()), calls.beginRun());
        taken.stream().filter(each -> each).forEach(each -> calls.end());
        assertThat(taken).containsExactly(call, run);
    }
}
