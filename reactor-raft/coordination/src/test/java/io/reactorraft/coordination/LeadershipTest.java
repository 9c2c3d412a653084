package io.reactorraft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.proto.Kind;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

class LeadershipTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final TestCoordination group = new TestCoordination();
    private final Coordination one = group.join("one");
    private final Coordination other = group.join("other");

    @AfterEach
    void close() {
        group.close();
    }

    @Test
    void oneInstanceWorksAndTheNextFollows() {
        Disposable first = lead(one, "feed");

        StepVerifier.create(other.leadership("feed").leader())
                .expectNext(Optional.of("one"))
                .then(() -> lead(other, "feed"))
                .then(() -> group.await(state -> state.names(Kind.LEADERSHIP).requests() == 2))
                .then(first::dispose)
                .expectNext(Optional.of("other"))
                .thenCancel()
                .verify(PATIENCE);
    }

    @Test
    void allWorkOfOneProcessSharesTheLeadership() {
        Flux<String> orders = one.leadership("feed").whileLeader(grant -> Flux.just("orders " + grant.fence()));
        Flux<String> stock = one.leadership("feed").whileLeader(grant -> Flux.just("stock " + grant.fence()));
        Disposable first = lead(one, "feed");
        long fence = group.look(state ->
                Objects.requireNonNull(state.names(Kind.LEADERSHIP).get("feed")).fence());

        StepVerifier.create(Flux.merge(orders.take(1), stock.take(1)).collectList())
                .assertNext(seen -> assertThat(seen).containsExactlyInAnyOrder("orders " + fence, "stock " + fence))
                .expectComplete()
                .verify(PATIENCE);
        assertThat(group.<Integer>look(state -> state.names(Kind.LEADERSHIP).requests()))
                .isEqualTo(1);

        first.dispose();
        group.await(state -> state.names(Kind.LEADERSHIP).requests() == 0);
    }

    /** The work emits while it is subscribed to, so each repeat comes before the cancelled work has ended. */
    @Test
    void aSubscriptionAfterTheLastCancelGetsANewGrant() {
        Flux<Long> fences = one.leadership("feed")
                .whileLeader(grant -> Mono.just(grant.fence()))
                .take(1)
                .repeat(2);

        StepVerifier.create(fences.collectList())
                .assertNext(all ->
                        assertThat(all).hasSize(3).doesNotHaveDuplicates().isSorted())
                .expectComplete()
                .verify(PATIENCE);
        group.await(state -> state.names(Kind.LEADERSHIP).requests() == 0);
    }

    @Test
    void theInstanceWithTheFewestGetsTheNextOne() {
        Disposable feed = lead(one, "feed");
        lead(one, "invoices");
        lead(other, "reports");
        Coordination third = group.join("third");
        lead(other, "feed");
        group.await(state -> state.names(Kind.LEADERSHIP).requests() == 4);
        lead(third, "feed");
        group.await(state -> state.names(Kind.LEADERSHIP).requests() == 5);

        feed.dispose();

        group.await(state -> StateFacts.leader(state, "feed").equals(Optional.of("third")));
    }

    @Test
    void workThatIsDoneKeepsTheLeadership() {
        StepVerifier.create(one.leadership("feed").whileLeader(grant -> Mono.just(grant.name())))
                .expectNext("feed")
                .then(() -> assertThat(group.<Optional<String>>look(state -> StateFacts.leader(state, "feed")))
                        .contains("one"))
                .thenCancel()
                .verify(PATIENCE);
    }

    @Test
    void anErrorOfTheWorkGivesItUp() {
        StepVerifier.create(
                        one.leadership("feed").whileLeader(grant -> Mono.error(new IllegalStateException("no feed"))))
                .expectErrorMessage("no feed")
                .verify(PATIENCE);
        group.await(state -> StateFacts.leader(state, "feed").isEmpty());
    }

    @Test
    void completesWhenTheNodeEnds() {
        StepVerifier.create(
                        one.leadership("feed").whileLeader(grant -> Flux.just(1).concatWith(Flux.never())))
                .expectNext(1)
                .then(() -> group.node().stop().block(PATIENCE))
                .expectComplete()
                .verify(PATIENCE);
    }

    private Disposable lead(Coordination instance, String name) {
        Disposable leads =
                instance.leadership(name).whileLeader(grant -> Mono.never()).subscribe();
        group.await(state -> StateFacts.leader(state, name).isPresent());
        return leads;
    }
}
