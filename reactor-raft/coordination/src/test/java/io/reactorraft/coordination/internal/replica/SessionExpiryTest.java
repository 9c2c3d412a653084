package io.reactorraft.coordination.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Committed;
import io.reactorraft.Consistency;
import io.reactorraft.coordination.internal.rules.Rules;
import io.reactorraft.coordination.internal.state.Commands;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Acquire;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Free;
import io.reactorraft.coordination.proto.Result;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

/** When three members end a session of 15 s, in virtual time. */
class SessionExpiryTest {
    private static final Duration TIME = Duration.ofSeconds(15);
    private static final int MEMBERS = 3;
    private static final int NEVER = 300;

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final CoordinationState state = new CoordinationState();
    private final List<SessionExpiry> members = new ArrayList<>();
    private int version = Rules.LATEST_VERSION;
    private int leader;
    private long index;
    private long session;

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aDeadSessionEndsAfterTwiceItsTimeWhileLeadersKeepChanging(int rules) {
        version = rules;
        int ended = secondsUntilTheEnd(second -> leader = second / 8 % MEMBERS);

        assertThat(ended).isBetween(30, 32);
        assertThat(index).as("entries").isLessThan(10);
    }

    @Test
    void aDeadSessionEndsWhileMembersKeepRestarting() {
        int ended = secondsUntilTheEnd(second -> {
            if (second % 8 == 0) {
                restart(leader);
                leader = (leader + 1) % MEMBERS;
            }
        });

        assertThat(ended).isBetween(30, 60);
    }

    @Test
    void aDeadSessionEndsWhileAllMembersRestartAtOnce() {
        int ended = secondsUntilTheEnd(second -> {
            for (int member = 0; second % 12 == 0 && member < MEMBERS; member++) {
                restart(member);
            }
        });

        assertThat(ended).isBetween(30, 60);
    }

    @Test
    void theSessionOfAFreedLockEndsAfterItsTimeWhileLeadersKeepChanging() {
        int ended = secondsUntilTheEnd(second -> {
            if (second == 1) {
                Acquire.Builder acquire =
                        Acquire.newBuilder().setName("lock").setSession(session).setRequest(1);
                long fence =
                        apply(Command.newBuilder().setAcquire(acquire).build()).getNumber();
                apply(Command.newBuilder()
                        .setFree(Free.newBuilder().setName("lock").setFence(fence))
                        .build());
            }
            leader = second / 8 % MEMBERS;
        });

        assertThat(ended).isBetween(15, 17);
    }

    @Test
    void aNewLeaderGivesTheSessionItsFullTime() {
        assertThat(secondsUntilTheEnd(second -> leader = second < 10 ? 0 : 1)).isBetween(25, 27);
    }

    @Test
    void aSessionWithLateHeartbeatsOutlivesRestartsAndElections() {
        int ended = secondsUntilTheEnd(second -> {
            if (second % 14 == 0) {
                apply(Commands.beat(session));
            }
            if (second % 19 == 0) {
                restart(leader);
                leader = (leader + 1) % MEMBERS;
            }
        });

        assertThat(ended).isEqualTo(NEVER);
    }

    @Test
    void punctualHeartbeatsAreTheOnlyEntries() {
        secondsUntilTheEnd(second -> {
            if (second % 5 == 0) {
                apply(Commands.beat(session));
            }
        });

        assertThat(index).isEqualTo(1 + NEVER / 5);
    }

    private int secondsUntilTheEnd(IntConsumer eachSecond) {
        for (int member = 0; member < MEMBERS; member++) {
            members.add(started(member));
        }
        session = apply(Commands.openForClient("client", TIME.toMillis(), 0)).getNumber();
        int second = 0;
        while (second < NEVER && state.sessions().containsKey(session)) {
            time.advanceTimeBy(Duration.ofSeconds(1));
            eachSecond.accept(++second);
        }
        return second;
    }

    private void restart(int member) {
        members.set(member, started(member)).end();
    }

    private SessionExpiry started(int member) {
        Workers workers = new Workers(time, time, () -> time.now(TimeUnit.NANOSECONDS));
        SessionExpiry expiry = new SessionExpiry(new Member(member), workers, TIME);
        expiry.start();
        return expiry;
    }

    private Result apply(Command command) {
        return state.apply(new Committed<>(1, ++index, Instant.EPOCH, version, command));
    }

    /** All members see the same state at once. */
    private final class Member implements Group {
        private final int number;

        Member(int number) {
            this.number = number;
        }

        @Override
        public String id() {
            return "n" + number;
        }

        @Override
        public Mono<Void> ready() {
            return Mono.empty();
        }

        @Override
        public Mono<Void> ended() {
            return Mono.never();
        }

        @Override
        public boolean leads() {
            return leader == number;
        }

        @Override
        public void beforeStop(Supplier<Mono<Void>> work) {} // members crash

        @Override
        public Mono<Result> propose(Command command) {
            return Mono.fromSupplier(() -> apply(command));
        }

        @Override
        public <T> Mono<T> read(Consistency consistency, Function<CoordinationState, ? extends @Nullable T> query) {
            return Mono.fromSupplier(() -> query.apply(state));
        }
    }
}
