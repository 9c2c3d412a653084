package io.reactorraft.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.evolution.HashedState;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** What would raise an alarm in production fails a simulation. */
class DifferingReplicasTest {
    private final AtomicInteger made = new AtomicInteger();

    /** Answers alike for any value, so only the hash shows the value. */
    private static final class Hashed extends Counter implements HashedState {
        private final long factor;

        Hashed(long factor) {
            this.factor = factor;
        }

        @Override
        public Long apply(Committed<Long> entry) {
            value += factor * entry.command();
            return 0L;
        }

        @Override
        public long stateHash(int version) {
            return value;
        }
    }

    private static final class Limited extends Counter {
        @Override
        public Long apply(Committed<Long> entry) {
            throw new RaftException.Rejected("over the limit");
        }
    }

    private boolean isSecond() {
        return made.incrementAndGet() == 2;
    }

    private static void proposeOnce(Supplier<Counter> replicas) {
        Simulation<Long, Long> cluster = SimulatedCluster.of(replicas).start(1);
        cluster.leader().propose(3L).onErrorComplete().subscribe();
        cluster.advance(Duration.ofSeconds(5));
    }

    @Test
    void anotherOutcomeIsNamedWithBothDecisions() {
        assertThatThrownBy(() -> proposeOnce(() -> isSecond() ? new Limited() : new Counter()))
                .isInstanceOf(AssertionError.class)
                .hasMessageFindingMatch("not deterministic: at index \\d+ n\\d")
                .hasMessageContainingAll("accepted", "rejected", "over the limit", "OUTCOME_DIFFERS");
    }

    @Test
    void anotherHashIsNamedWithBothMembers() {
        assertThatThrownBy(() -> proposeOnce(() -> new Hashed(isSecond() ? 2 : 1)))
                .isInstanceOf(AssertionError.class)
                .hasMessageFindingMatch(
                        "n\\d raises STATE_DIFFERS: .* is [36] on this member, and was [36] on the leader n\\d");
    }

    @Test
    void bothDifferencesFailASeedWithFaults() {
        assertThatThrownBy(() -> check(() -> isSecond() ? new Limited() : new Counter()))
                .hasMessageContainingAll("seed 1", "OUTCOME_DIFFERS");
        made.set(0);
        assertThatThrownBy(() -> check(() -> new Hashed(isSecond() ? 2 : 1)))
                .hasMessageContainingAll("seed 1", "STATE_DIFFERS");
    }

    @Test
    void equalHashesPass() {
        check(() -> new Hashed(1));
    }

    private static void check(Supplier<Counter> replicas) {
        SimulatedCluster.of(replicas).commands(random -> 3L).check(1, 1);
    }
}
