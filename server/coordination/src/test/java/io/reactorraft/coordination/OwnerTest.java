package io.reactorraft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.Result;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** A process never asks the group for more than it is allowed to. */
class OwnerTest {
    private final SilentGroup group = new SilentGroup();
    private final ManualScheduler threads = new ManualScheduler();
    private final Workers workers = new Workers(threads, threads, () -> threads.now(TimeUnit.NANOSECONDS));

    /** Opens sessions, and answers nothing else. */
    private static final class SilentGroup extends FollowingGroup {
        private int asked;

        @Override
        public Mono<Result> propose(Command command) {
            if (command.hasOpen()) {
                return Mono.just(Result.newBuilder().setNumber(1).build());
            }
            return Mono.<Result>never().doOnSubscribe(sent -> asked++);
        }

        @Override
        public <T> Mono<T> read(Consistency consistency, Function<CoordinationState, ? extends @Nullable T> query) {
            return Mono.never();
        }
    }

    @Test
    void hasSoManyClaims() {
        Owner owner = new Owner(
                new ReplicaBackend(group, workers, Limits.DEFAULT_SESSION_TIME), workers, Duration.ofSeconds(15), 2);
        owner.start();
        Claim first = owner.claim(new Claim(Kind.LOCK, "a", Patience.UNLIMITED, null));
        owner.claim(new Claim(Kind.LOCK, "b", Patience.UNLIMITED, null));
        Claim third = owner.claim(new Claim(Kind.LOCK, "c", Patience.UNLIMITED, null));
        threads.runUntil(1);

        StepVerifier.create(third.granted())
                .expectErrorSatisfies(error -> assertThat(error)
                        .isInstanceOf(RaftException.Overloaded.class)
                        .hasMessageContaining("has or wants 2 locks"))
                .verify();
        assertThat(first.state()).isEqualTo(Claim.State.ASKED);
    }

    @Test
    void asksSoMuchAtATime() {
        Owner owner = new Owner(
                new ReplicaBackend(group, workers, Limits.DEFAULT_SESSION_TIME),
                workers,
                Duration.ofSeconds(15),
                Owner.MAX_CLAIMS);
        owner.start();
        for (int i = 0; i < 2 * CommandQueue.MAX_IN_FLIGHT; i++) {
            owner.claim(new Claim(Kind.LOCK, "lock " + i, Patience.UNLIMITED, null));
        }
        threads.runUntil(1);

        assertThat(group.asked).isEqualTo(CommandQueue.MAX_IN_FLIGHT);
    }
}
