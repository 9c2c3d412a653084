package io.reactorraft.coordination.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.FollowingGroup;
import io.reactorraft.coordination.ManualScheduler;
import io.reactorraft.coordination.internal.replica.ReplicaBackend;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.threads.Workers;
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
class LockOwnerTest {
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
    void aLockRequestBeyondTheOwnersLimitIsRefused() {
        LockOwner owner = new LockOwner(
                new ReplicaBackend(group, workers, Limits.DEFAULT_SESSION_TIME), workers, Duration.ofSeconds(15), 2);
        owner.start();
        LockRequest first = owner.submit(new LockRequest(Kind.LOCK, "a", AcquireTimeout.UNLIMITED, null));
        owner.submit(new LockRequest(Kind.LOCK, "b", AcquireTimeout.UNLIMITED, null));
        LockRequest third = owner.submit(new LockRequest(Kind.LOCK, "c", AcquireTimeout.UNLIMITED, null));
        threads.runUntil(1);

        StepVerifier.create(third.granted())
                .expectErrorSatisfies(error -> assertThat(error)
                        .isInstanceOf(RaftException.Overloaded.class)
                        .hasMessageContaining("has or wants 2 locks"))
                .verify();
        assertThat(first.state()).isEqualTo(LockRequest.State.ASKED);
    }

    @Test
    void anOwnerHasALimitedNumberOfCommandsInFlight() {
        LockOwner owner = new LockOwner(
                new ReplicaBackend(group, workers, Limits.DEFAULT_SESSION_TIME),
                workers,
                Duration.ofSeconds(15),
                LockOwner.MAX_REQUESTS);
        owner.start();
        for (int i = 0; i < 2 * CommandQueue.MAX_IN_FLIGHT; i++) {
            owner.submit(new LockRequest(Kind.LOCK, "lock " + i, AcquireTimeout.UNLIMITED, null));
        }
        threads.runUntil(1);

        assertThat(group.asked).isEqualTo(CommandQueue.MAX_IN_FLIGHT);
    }
}
