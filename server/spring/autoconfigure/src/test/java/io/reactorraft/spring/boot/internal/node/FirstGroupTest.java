package io.reactorraft.spring.boot.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.DiscoveryStatus;
import io.reactorraft.RaftNode;
import io.reactorraft.SelfManagedGroup;
import io.reactorraft.spring.boot.Soon;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;

class FirstGroupTest {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private final RaftNode<?, ?> node = Mockito.mock(RaftNode.class);
    private final Sinks.Empty<Void> caughtUp = Sinks.empty();
    private final Sinks.Empty<Void> shutdown = Sinks.empty();
    private final FirstGroup first = new FirstGroup(node, LIMIT);

    @BeforeEach
    void node() {
        Mockito.when(node.ready()).thenReturn(caughtUp.asMono());
    }

    private StepVerifier.Step<Void> afterAMinute() {
        return StepVerifier.withVirtualTime(() -> {
                    first.begin(shutdown.asMono());
                    return first.over();
                })
                .expectSubscription()
                .expectNoEvent(Duration.ofMinutes(1))
                .then(() -> assertThat(first.holdsRequestsBack()).isTrue());
    }

    @Test
    void theWaitEndsWithTheGroup() {
        afterAMinute().then(caughtUp::tryEmitEmpty).expectComplete().verify(Soon.LIMIT);
        assertThat(first.holdsRequestsBack()).isFalse();
    }

    @Test
    void theWaitEndsWithAShutdown() {
        afterAMinute().then(shutdown::tryEmitEmpty).expectComplete().verify(Soon.LIMIT);
    }

    @Test
    void theWaitEndsAtItsLimit() {
        afterAMinute().thenAwait(LIMIT.minusMinutes(1)).expectComplete().verify(Soon.LIMIT);
    }

    private SelfManagedGroup groupThatLists(String address) {
        SelfManagedGroup group = Mockito.mock(SelfManagedGroup.class);
        Mockito.when(group.status())
                .thenReturn(new DiscoveryStatus(
                        DiscoveryStatus.Phase.SEARCHING,
                        "id",
                        "own",
                        true,
                        List.of(address),
                        List.of(),
                        null,
                        List.of()));
        Mockito.when(node.selfManaged()).thenReturn(Optional.of(group));
        return group;
    }

    @Test
    void runnersOfAnInstanceThatIsReadyAndUnlistedGoOn() {
        groupThatLists("other");

        assertThat(first.forRunners().toFuture()).isCompleted();
    }

    @Test
    void runnersGoOnAfterALongSilenceOnly() {
        AtomicBoolean isSilent = new AtomicBoolean(true);
        Mockito.when(groupThatLists("own").waitsForSilentAddress()).thenAnswer(call -> isSilent.get());
        StepVerifier.withVirtualTime(first::forRunners)
                .expectSubscription()
                .expectNoEvent(FirstGroup.LONG_SILENCE.minusSeconds(1))
                .then(() -> isSilent.set(false))
                .expectNoEvent(Duration.ofMinutes(1))
                .then(() -> isSilent.set(true))
                .expectNoEvent(FirstGroup.LONG_SILENCE.minusSeconds(1))
                .thenAwait(Duration.ofSeconds(1))
                .expectComplete()
                .verify(Soon.LIMIT);
    }

    @Test
    void theGroupHearsOfTheApplicationsReadiness() {
        SelfManagedGroup group = groupThatLists("other");

        shutdown.tryEmitEmpty();
        first.begin(shutdown.asMono());
        Mockito.verify(group).readinessChanged();

        first.applicationIsReady();
        Mockito.verify(group, Mockito.times(2)).readinessChanged();
    }
}
