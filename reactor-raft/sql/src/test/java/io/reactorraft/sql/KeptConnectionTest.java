package io.reactorraft.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.spi.GroupStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Sinks;
import reactor.test.scheduler.VirtualTimeScheduler;

class KeptConnectionTest {

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final List<MonoSink<Link>> attempts = new ArrayList<>();
    private final KeptConnection connection = new KeptConnection(Mono.create(attempts::add), time);

    private CompletableFuture<Long> call(String sql) {
        return connection.call(link -> link.update(sql)).toFuture();
    }

    private FakeLink answerAttempt(int index) {
        FakeLink link = new FakeLink();
        attempts.get(index).success(link);
        return link;
    }

    private FakeLink connected(Mono<Void> laterAnswers) {
        var first = call("first");
        FakeLink link = answerAttempt(0);
        assertThat(first).isCompleted();
        link.events.clear();
        link.answer = laterAnswers;
        return link;
    }

    private void giveUpAfterPatience() {
        var call = call("given up");
        time.advanceTimeBy(GroupStore.PATIENCE);
        call.cancel(false);
    }

    private static void expectFailure(CompletableFuture<?> call, String message) {
        assertThatThrownBy(() -> call.getNow(null)).hasMessageContaining(message);
    }

    @Test
    void aCallEachSecondIsOneStatement() {
        FakeLink link = connected(Mono.empty());
        for (int i = 0; i < 300; i++) {
            time.advanceTimeBy(Duration.ofSeconds(1));
            assertThat(call("renew")).isCompleted();
        }
        assertThat(link.events).hasSize(300).containsOnly("renew");
    }

    @Test
    void aSlowConnectionServesALaterCallAndASurplusOneIsReleased() {
        giveUpAfterPatience();
        time.advanceTimeBy(Duration.ofMinutes(1));
        assertThat(attempts).hasSize(2);
        FakeLink slow = answerAttempt(0);
        assertThat(answerAttempt(1).events).containsExactly("release");
        assertThat(call("later")).isCompleted();
        assertThat(slow.events).containsExactly("later");
    }

    @Test
    void anAttemptThatHangsIsOvertakenAndItsLateFailureHarmsNobody() {
        var call = call("one");
        time.advanceTimeBy(KeptConnection.CONNECT_INTERVAL);
        answerAttempt(1).answer = Mono.never();
        assertThat(call).isCompleted();
        var later = List.of(call("running"), call("queued"));
        attempts.get(0).error(new IOException("timed out"));
        assertThat(later).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void attemptsSlowDownInALongSilenceAndNeverEnd() {
        IntStream.range(0, 1_200).forEach(i -> giveUpAfterPatience());
        int afterAnHour = attempts.size();
        assertThat(afterAnHour).isBetween(KeptConnection.FREQUENT_ATTEMPTS, 220);

        var call = call("one");
        time.advanceTimeBy(KeptConnection.TIMEOUT.minusMillis(1));
        answerAttempt(afterAnHour);

        assertThat(call).isCompleted();
    }

    @Test
    void theStoreIsBackWithinSecondsAfterEachOfManySilences() {
        for (int silence = 0; silence < 20; silence++) {
            IntStream.range(0, 100).forEach(i -> giveUpAfterPatience());
            int lost = attempts.size();

            var call = call("renew");
            time.advanceTimeBy(KeptConnection.CONNECT_INTERVAL.multipliedBy(2));
            answerAttempt(lost).answer = Mono.never();

            assertThat(call).isCompleted();
        }
    }

    @Test
    void aMissingTableCostsTheConnectionSinceItsUserMayBeGone() {
        FakeLink link = connected(Mono.error(new SchemaException("No table.", "CREATE", null)));
        for (int second = 0; second <= KeptConnection.FRESH.toSeconds(); second++) {
            assertThat(link.events).doesNotContain("abort");
            expectFailure(call("renew"), "No table");
            time.advanceTimeBy(Duration.ofSeconds(1));
        }

        var next = call("renew");
        answerAttempt(1);

        assertThat(next).isCompleted();
        assertThat(link.events).endsWith("renew", "abort");
    }

    private void renewFor(Duration duration) {
        for (long second = 0; second < duration.toSeconds(); second++) {
            time.advanceTimeBy(Duration.ofSeconds(1));
            assertThat(call("renew")).isCompleted();
        }
    }

    @Test
    void anOldConnectionServesUntilItsSuccessorIsThere() {
        FakeLink old = connected(Mono.empty());
        renewFor(KeptConnection.MAX_AGE.plusMinutes(1));
        attempts.get(1).error(new IOException("the pool is exhausted"));
        renewFor(KeptConnection.MAX_AGE);
        assertThat(attempts).hasSize(3);
        Sinks.Empty<Void> slow = Sinks.empty();
        old.answer = slow.asMono();
        var running = call("running");

        FakeLink successor = answerAttempt(2);
        assertThat(old.events).endsWith("running");
        slow.tryEmitEmpty();

        assertThat(running).isCompleted();
        assertThat(call("next")).isCompleted();
        assertThat(old.events).endsWith("running", "release");
        assertThat(successor.events).containsExactly("next");
    }

    @Test
    void afterARefusalTheNextCallConnectsAtOnce() {
        var refused = call("one");
        attempts.get(0).error(new IOException("refused"));
        expectFailure(refused, "No connection to the database: refused");
        var next = call("two");
        answerAttempt(1);
        assertThat(next).isCompleted();
    }

    @Test
    void cancellingAQueuedCallHarmsNobody() {
        FakeLink link = connected(Mono.delay(Duration.ofSeconds(5), time).then());
        var slow = call("slow");
        giveUpAfterPatience();
        time.advanceTimeBy(Duration.ofMinutes(1));
        assertThat(slow).isCompleted();
        assertThat(link.events).containsExactly("slow");
    }

    @Test
    void aCancelledStatementThatEndsSoonKeepsTheConnection() {
        FakeLink link =
                connected(Mono.delay(KeptConnection.GRACE.minusMillis(1), time).then());
        call("cancelled").cancel(false);
        var next = call("next");
        time.advanceTimeBy(Duration.ofMinutes(1));
        assertThat(next).isCompleted();
        assertThat(link.events).containsExactly("cancelled", "next");
    }

    @Test
    void cancellingAStatementThatHangsFreesTheStoreAtOnce() {
        Sinks.Empty<Void> late = Sinks.empty();
        FakeLink link = connected(late.asMono());
        giveUpAfterPatience();
        assertThat(link.events).containsExactly("given up", "abort");
        var next = call("next");
        FakeLink second = answerAttempt(1);
        late.tryEmitError(new IOException("closed"));
        assertThat(next).isCompleted();
        assertThat(second.events).containsExactly("next");
    }

    @Test
    void aCallThatNobodyCancelsTimesOut() {
        FakeLink link = connected(Mono.never());
        var call = call("hangs");
        time.advanceTimeBy(KeptConnection.TIMEOUT);
        expectFailure(call, "not answered for 40 s");
        assertThat(link.events).containsExactly("hangs", "abort");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noCallIsLostToAStaleConnection(boolean silent) {
        FakeLink stale = connected(silent ? Mono.never() : Mono.error(new IOException("reset")));
        time.advanceTimeBy(Duration.ofHours(9));
        var call = call("renew");
        time.advanceTimeBy(KeptConnection.GRACE);
        answerAttempt(1);
        assertThat(call).isCompleted();
        assertThat(stale.events).containsExactly("SELECT 1", "abort");
    }

    @Test
    void theQueueIsBounded() {
        var calls = Stream.generate(() -> call("waits"))
                .limit(KeptConnection.MAX_CALLS)
                .toList();
        expectFailure(call("one more"), "256 calls");
        calls.get(0).cancel(false);
        assertThat(call("fits")).isNotDone();
        assertThat(answerAttempt(0).events).hasSize(KeptConnection.MAX_CALLS);
    }

    @Test
    void closingEndsAllCallsEvenIfTheDriverHangs() {
        FakeLink link = connected(Mono.never());
        var calls = List.of(call("running"), call("queued"));
        var closing = connection.close().toFuture();
        calls.forEach(call -> expectFailure(call, "closed"));
        expectFailure(call("later"), "closed");
        time.advanceTimeBy(KeptConnection.GRACE.plus(GroupStore.PATIENCE));
        assertThat(closing).isCompleted();
        assertThat(link.events).containsExactly("running", "abort");
    }

    @Test
    void aConnectionThatArrivesAfterClosingIsReleased() {
        giveUpAfterPatience();
        assertThat(connection.close().toFuture()).isCompleted();
        assertThat(answerAttempt(0).events).containsExactly("release");
    }
}
