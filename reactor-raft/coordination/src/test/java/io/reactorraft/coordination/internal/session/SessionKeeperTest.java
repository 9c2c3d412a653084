package io.reactorraft.coordination.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Committed;
import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.FollowingGroup;
import io.reactorraft.coordination.internal.replica.Group;
import io.reactorraft.coordination.internal.replica.ReplicaBackend;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Result;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

/** A session of 15 s is trusted for 12 s from its request, and has a heartbeat every 5 s. */
class SessionKeeperTest {
    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final Workers workers = new Workers(time, time, () -> time.now(TimeUnit.NANOSECONDS));
    private final List<String> told = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(ints = {0, 8, 11})
    void aSessionThatOpenedSlowlyIsKept(int secondsToOpen) {
        Group group = new SlowGroup(Duration.ofSeconds(secondsToOpen));
        SessionKeeper keeper = new SessionKeeper(
                new ReplicaBackend(group, workers, Limits.DEFAULT_SESSION_TIME),
                workers,
                Duration.ofSeconds(15),
                new Recording());

        keeper.open();
        time.advanceTimeBy(Duration.ofMinutes(1));

        assertThat(told).containsExactly("opened");
        assertThat(keeper.isTrusted(keeper.session())).isTrue();
    }

    private final class Recording implements SessionKeeper.Listener {
        @Override
        public void opened(long session) {
            told.add("opened");
        }

        @Override
        public void notOpened(Throwable why) {
            told.add("not opened: " + why);
        }

        @Override
        public Mono<Void> lost(long session, RaftException why) {
            told.add("lost");
            return Mono.empty();
        }
    }

    /** Takes its time to open a session, as during an election, and answers all else at once. */
    private final class SlowGroup extends FollowingGroup {
        private final CoordinationState state = new CoordinationState();
        private final Duration timeToOpen;
        private long index;

        SlowGroup(Duration timeToOpen) {
            this.timeToOpen = timeToOpen;
        }

        @Override
        public Mono<Result> propose(Command command) {
            return Mono.delay(command.hasOpen() ? timeToOpen : Duration.ZERO, time)
                    .map(tick -> state.apply(new Committed<>(1, ++index, Instant.EPOCH, 1, command)));
        }

        @Override
        public <T> Mono<T> read(Consistency consistency, Function<CoordinationState, ? extends @Nullable T> query) {
            return Mono.fromSupplier(() -> query.apply(state));
        }
    }
}
