package io.reactorraft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.proto.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;

/** What becomes of a process that the group does not hear, and of what it has. */
class SessionTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final TestCoordination group = new TestCoordination();
    private final TestProcess one = new TestProcess("one", group);
    private final TestProcess other = new TestProcess("other", group);

    @AfterEach
    void close() {
        group.close();
    }

    @Test
    void aLockIsKeptForAsLongAsTheProcessLives() {
        CompletableFuture<Object> held = hold(one, "stock", Mono.never());

        for (int minute = 0; minute < 5; minute++) {
            one.pass(Duration.ofSeconds(10));
            other.pass(Duration.ofSeconds(10));
        }

        assertThat(held).isNotDone();
        assertThat(group.<Integer>look(state -> state.sessions().size())).isEqualTo(2);
        held.cancel(true);
    }

    @Test
    void aLostLockCancelsTheWorkBeforeAnybodyIsTold() {
        List<String> happened = new CopyOnWriteArrayList<>();
        Mono<Object> work = Mono.never().doOnCancel(() -> happened.add("cancelled"));
        CompletableFuture<String> held = one.coordination()
                .lock("stock")
                .hold(work)
                .map(Object::toString)
                .doOnError(error -> happened.add("told"))
                .toFuture();
        group.await(state -> state.names(Kind.LOCK).requests() == 1);

        one.group().cut();
        one.pass(Duration.ofSeconds(11));
        assertThat(happened).isEmpty();
        one.pass(Duration.ofSeconds(2));

        assertThat(held)
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .withCauseInstanceOf(RaftException.OutcomeUnknown.class);
        assertThat(happened).containsExactly("cancelled", "told");
    }

    @Test
    void workThatEndsAfterALongPauseHasNotSucceeded() {
        Mono<Object> work = Mono.fromSupplier(() -> {
            one.standStill(Duration.ofSeconds(13));
            return "done";
        });

        assertThat(one.coordination().lock("stock").hold(work).toFuture())
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .withCauseInstanceOf(RaftException.OutcomeUnknown.class);
    }

    @Test
    void theLeaderEndsTheSessionOfAProcessThatIsGone() {
        CompletableFuture<Object> held = hold(one, "stock", Mono.never());
        CompletableFuture<Object> next = hold(other, "stock", Mono.just("mine"));
        one.group().cut();

        other.pass(Duration.ofSeconds(14));
        assertThat(next).isNotDone();
        other.pass(Duration.ofSeconds(4));

        assertThat(next).succeedsWithin(PATIENCE).isEqualTo("mine");
        assertThat(held).failsWithin(PATIENCE);
        assertThat(group.look(StateFacts::instances)).containsExactly("other");
    }

    @Test
    void anotherMemberEndsASilentSessionIfTheLeaderDoesNot() {
        group.raft().moveLeadershipTo("n2");
        CompletableFuture<Object> held = hold(one, "stock", Mono.never());
        CompletableFuture<Object> next = hold(other, "stock", Mono.just("mine"));
        one.group().cut();

        other.pass(Duration.ofSeconds(28));
        assertThat(next).isNotDone();
        other.pass(Duration.ofSeconds(5));

        assertThat(next).succeedsWithin(PATIENCE).isEqualTo("mine");
        assertThat(held).failsWithin(PATIENCE);
    }

    @Test
    void anExpiryThatArrivesAfterANewHeartbeatDoesNotEndTheSession() {
        CompletableFuture<Object> held = hold(one, "stock", Mono.never());
        other.group().holdUp();
        other.pass(Duration.ofSeconds(17)); // no heartbeat came in that time
        one.pass(Duration.ofSeconds(6));
        group.await(state -> state.sessions().values().stream().anyMatch(session -> session.beat() == 1));

        other.group().letThrough();
        other.coordination().map("seen", Codec.utf8()).put("all", "before").block(PATIENCE);

        assertThat(group.look(StateFacts::instances)).contains("one");
        assertThat(held).isNotDone();
        held.cancel(true);
    }

    @Test
    void aHaltOfTheStateMachinesEndsNothingForGood() {
        AtomicInteger begun = new AtomicInteger();
        Election feed = one.coordination().leadership("feed");
        CompletableFuture<Void> works = feed.whileLeader(
                        grant -> Mono.never().doOnSubscribe(begins -> begun.incrementAndGet()))
                .then()
                .toFuture();
        List<Optional<String>> leaders = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> shows =
                feed.leader().doOnNext(leaders::add).then().toFuture();
        group.await(state -> begun.get() == 1 && leaders.contains(Optional.of("one")));

        one.group().halt();
        one.pass(Duration.ofSeconds(13));
        one.group().mend();
        one.pass(Duration.ofSeconds(2));

        group.await(state -> begun.get() == 2);
        leaders.clear();
        works.cancel(true);
        group.await(state -> leaders.contains(Optional.<String>empty()));
        assertThat(shows).isNotDone();
        shows.cancel(true);
    }

    @Test
    void anOrderlyStopGivesEverythingBackAtOnce() {
        Sinks.Empty<Void> begun = Sinks.empty();
        CompletableFuture<Object> held = hold(one, "stock", Mono.never().doFirst(begun::tryEmitEmpty));
        CompletableFuture<Object> next = hold(other, "stock", Mono.just("mine"));
        begun.asMono().block(PATIENCE);

        one.group().lastWork().block(PATIENCE);

        assertThat(next).succeedsWithin(PATIENCE).isEqualTo("mine");
        assertThat(held)
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .withCauseInstanceOf(RaftException.OutcomeUnknown.class);
        assertThat(group.look(StateFacts::instances)).containsExactly("other");
    }

    @Test
    void aProcessThatStoodStillLearnsThatItLostItsLock() {
        CompletableFuture<Object> held = hold(one, "stock", Mono.never());
        other.pass(Duration.ofSeconds(18)); // the clock of the one stands still
        assertThat(group.look(StateFacts::instances)).contains("other");

        assertThat(held)
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .withCauseInstanceOf(RaftException.OutcomeUnknown.class);
        group.await(state -> StateFacts.instances(state).contains("one")); // with a new session
    }

    @Test
    void aWaiterKeepsWaitingInTheNextSession() {
        CompletableFuture<Object> held = hold(other, "stock", Mono.never());
        CompletableFuture<Object> waits = hold(one, "stock", Mono.just("mine"));
        group.await(state -> state.names(Kind.LOCK).requests() == 2);
        one.group().cut();
        one.pass(Duration.ofSeconds(13));
        one.group().mend();
        one.pass(Duration.ofSeconds(2));
        group.await(state -> StateFacts.instances(state).contains("one")
                && state.names(Kind.LOCK).requests() == 2);

        held.cancel(true);

        assertThat(waits).succeedsWithin(PATIENCE).isEqualTo("mine");
    }

    @Test
    void anElectionShorterThanTheSessionChangesNothing() {
        CompletableFuture<Object> held = hold(one, "stock", Mono.never());
        for (int election = 0; election < 4; election++) {
            one.group().cut();
            one.pass(Duration.ofSeconds(6));
            one.group().mend();
            one.pass(Duration.ofSeconds(2));
        }
        assertThat(held).isNotDone();
        held.cancel(true);
    }

    @Test
    void leadershipMovesOnWhenItsInstanceIsGone() {
        List<String> happened = new CopyOnWriteArrayList<>();
        Election feed = one.coordination().leadership("feed");
        feed.whileLeader(grant -> Mono.never()
                        .doOnSubscribe(begun -> happened.add("one begins"))
                        .doOnCancel(() -> happened.add("one ends")))
                .subscribe();
        group.await(state -> StateFacts.leader(state, "feed").isPresent());
        other.coordination()
                .leadership("feed")
                .whileLeader(grant -> Mono.never().doOnSubscribe(begun -> happened.add("other begins")))
                .subscribe();
        group.await(state -> state.names(Kind.LEADERSHIP).requests() == 2);

        one.group().cut();
        one.pass(Duration.ofSeconds(13));
        other.pass(Duration.ofSeconds(18));

        StepVerifier.create(other.coordination().leadership("feed").leader())
                .expectNextMatches(leader -> leader.equals(Optional.of("other")))
                .thenCancel()
                .verify(PATIENCE);
        Mono.defer(() -> Mono.just(happened.size()))
                .filter(size -> size == 3)
                .repeatWhenEmpty(looks -> looks.delayElements(Duration.ofMillis(1)))
                .block(PATIENCE);
        assertThat(happened).containsExactly("one begins", "one ends", "other begins");
    }

    private CompletableFuture<Object> hold(TestProcess process, String name, Mono<Object> work) {
        int before = group.look(state -> state.names(Kind.LOCK).requests());
        CompletableFuture<Object> held =
                process.coordination().lock(name).holdUntilCancelled(_ -> work).toFuture();
        group.await(state -> state.names(Kind.LOCK).requests() == before + 1);
        return held;
    }
}
