package io.reactorraft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.RaftNode;
import io.reactorraft.testkit.TestRaft;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** The shortest programs, as an application writes them. */
class HelloTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final TestRaft group = new TestRaft().part("coordination", Coordination::state);
    private final RaftNode<Void, Void> node = group.node();
    private final Coordination raft = Coordination.of(node);

    private static class Animal {}

    private static final class Dog extends Animal {}

    HelloTest() {
        node.start().block(PATIENCE);
    }

    @AfterEach
    void close() {
        group.close();
    }

    @Test
    void aLockAroundAMonoReturnsItsValue() {
        Mono<Long> sale = Mono.just(7L);
        assertThat(raft.lock("stock").hold(sale).block(PATIENCE)).isEqualTo(7);
    }

    @Test
    void aFeedRunsUnderANamedLeadership() {
        Flux<String> feed = Flux.just("first", "second");
        StepVerifier.create(raft.leadership("feed").whileLeader(grant -> feed).take(2))
                .expectNext("first", "second")
                .expectComplete()
                .verify(PATIENCE);
    }

    @Test
    void aWatchOfATypedMapShowsAnUpdate() {
        SharedMap<Long> limits = raft.map("limits", Codec.int64());
        Entry<Long> entry =
                limits.update("orders", old -> old == null ? 1 : old + 1).block(PATIENCE);
        assertThat(limits.watch().blockFirst(PATIENCE)).isEqualTo(Map.of("orders", entry));
    }

    @Test
    void locksAndLeadershipsAcceptWorkOfManyTypes() {
        assertThat(raft.lock("x").<Animal>hold(grant -> Mono.just(new Dog())).block(PATIENCE))
                .isInstanceOf(Dog.class);
        assertThat(raft.lock("x").hold(Mono.just(List.of("a"))).block(PATIENCE)).containsExactly("a");
        Mono<Void> empty = raft.lock("x").within(PATIENCE).hold(grant -> Mono.fromRunnable(() -> {}));
        StepVerifier.create(empty).expectComplete().verify(PATIENCE);
        Flux<Animal> animals = raft.leadership("x").whileLeader(grant -> Flux.just(new Dog(), new Animal()));
        StepVerifier.create(animals.take(2)).expectNextCount(2).expectComplete().verify(PATIENCE);
    }

    @Test
    void workWithAWaitOfZeroRunsIfTheLockIsFree() {
        Mono<Optional<Long>> skipped = raft.lock("y")
                .within(Duration.ZERO)
                .hold(Mono.just(1L))
                .map(Optional::of)
                .onErrorReturn(TimeoutException.class, Optional.empty());
        assertThat(skipped.block(PATIENCE)).contains(1L);
    }
}
