package io.reactorraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.reactorraft.Codec;
import io.reactorraft.Leadership;
import io.reactorraft.Peer;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.Session;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.test.StepVerifier;

class AdvanceTimeTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    private final TestRaft raft = new TestRaft();

    @AfterEach
    void close() {
        raft.close();
    }

    private RaftNode<String, String> start() {
        return raft.start(
                new Seats<>(Codec.utf8(), (state, entry) -> entry.time().toString()));
    }

    private void assertAhead(RaftNode<String, String> node, Duration ahead) {
        Instant before = Instant.now().plus(ahead).minusMillis(1); // the log counts whole milliseconds
        Instant logged = node.propose("when")
                .map(applied -> Instant.parse(applied.result()))
                .blockOptional(SOON)
                .orElseThrow();
        assertThat(logged).isBetween(before, raft.now());
        assertThat(raft.now()).isBeforeOrEqualTo(Instant.now().plus(ahead));
        assertThat(node.status().alarms()).isEmpty();
        assertThat(node.status().peers())
                .map(peer -> Optional.ofNullable(peer.contact()).map(Peer.Contact::clockSkew))
                .contains(Optional.of(Duration.ZERO))
                .allMatch(skew -> skew.orElse(Duration.ZERO).isZero());
    }

    @Test
    void theNextCommandHasTheNewTimeAndTheLeaderStays() {
        RaftNode<String, String> node = start();
        Leadership leadership = node.status().leadership();
        Duration total = Duration.ZERO;
        for (Duration step :
                List.of(Duration.ZERO, Duration.ofSeconds(3), Duration.ofHours(2), Duration.ofDays(3_650))) {
            raft.advanceTime(step);
            total = total.plus(step);
            assertAhead(node, total);
        }
        assertThat(node.status().leadership()).isEqualTo(leadership);
    }

    /** Each change of leadership makes the members compare their clocks with the log's time. */
    @Test
    void everyLeaderHasTheNewTime() {
        RaftNode<String, String> node = start();
        int days = 0;
        for (String id : List.of("n2", "n3", "n1")) {
            raft.advanceTime(Duration.ofDays(1));
            raft.moveLeadershipTo(id);
            assertAhead(node, Duration.ofDays(++days));
        }
        raft.loseLeadership();
        raft.advanceTime(Duration.ofDays(1));
        raft.reset();
        assertAhead(node, Duration.ofDays(4));
    }

    @Test
    void timeMayAdvanceBeforeTheStart() {
        raft.advanceTime(Duration.ofDays(1));
        assertAhead(start(), Duration.ofDays(1));
    }

    @Test
    void anIdleSessionExpires() {
        Session<String, String> session = start().session().blockOptional(SOON).orElseThrow();
        raft.advanceTime(Duration.ofMinutes(5));
        StepVerifier.create(session.propose("in time"))
                .expectNextCount(1)
                .expectComplete()
                .verify(SOON);
        raft.advanceTime(Duration.ofMinutes(11));
        StepVerifier.create(session.propose("too late"))
                .expectError(RaftException.Rejected.class)
                .verify(SOON);
    }

    @Test
    void timeAdvancesOnlyForwardAndUpToItsLimit() {
        RaftNode<String, String> node = start();
        assertThatIllegalArgumentException().isThrownBy(() -> raft.advanceTime(Duration.ofMillis(-1)));
        raft.advanceTime(TestRaft.MAX_ADVANCE.minusDays(1));
        assertThatIllegalArgumentException().isThrownBy(() -> raft.advanceTime(Duration.ofDays(2)));
        assertAhead(node, TestRaft.MAX_ADVANCE.minusDays(1));
    }
}
