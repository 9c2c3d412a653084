package io.reactorraft.examples.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Leadership;
import io.reactorraft.Member;
import io.reactorraft.Peer;
import io.reactorraft.Role;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;

class ClusterTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration SOON = Duration.ofMinutes(1);

    private final Sinks.Many<Leadership> leadership = Sinks.many().replay().latest();
    private final Sinks.Many<List<Peer>> peers = Sinks.many().replay().latest();

    private void leader(long term, @Nullable String id) {
        leadership
                .tryEmitNext(new Leadership("default", term, Role.FOLLOWER, id))
                .orThrow();
    }

    private void members(String... ids) {
        peers.tryEmitNext(Stream.of(ids)
                        .map(id -> new Peer(Member.voter(id, id + ":7001"), false, null, null, null, null, null))
                        .toList())
                .orThrow();
    }

    private StepVerifier.Step<Cluster> clusterLedByN2() {
        leader(1, "n2");
        members("n1", "n2", "n3");
        return StepVerifier.withVirtualTime(() -> Cluster.changes("n1", leadership.asFlux(), peers.asFlux()))
                .expectNextMatches(now -> "n2".equals(now.leader()));
    }

    @Test
    void aBriefElectionIsNoLossOfTheMajority() {
        clusterLedByN2()
                .then(() -> leader(1, null))
                .expectNextMatches(now -> now.leader() == null && !now.noMajority())
                .expectNoEvent(SECOND)
                .then(() -> leader(2, "n3"))
                .expectNextMatches(now -> "n3".equals(now.leader()) && now.term() == 2)
                .expectNoEvent(SOON)
                .thenCancel()
                .verify(SOON);
    }

    @Test
    void secondsWithoutALeaderMeanNoMajorityThoughTheTermRises() {
        clusterLedByN2()
                .then(() -> leader(1, null))
                .expectNextMatches(now -> !now.noMajority())
                .expectNoEvent(Cluster.LONGEST_ELECTION.minus(SECOND))
                .then(() -> leader(2, null))
                .expectNextMatches(now -> !now.noMajority())
                .thenAwait(SECOND)
                .expectNextMatches(Cluster::noMajority)
                .then(() -> leader(3, "n3"))
                .expectNextMatches(now -> "n3".equals(now.leader()) && !now.noMajority())
                .thenCancel()
                .verify(SOON);
    }

    @Test
    void membersChangeUnderOneLeader() {
        clusterLedByN2()
                .then(() -> members("n1", "n2", "n4"))
                .assertNext(now ->
                        assertThat(now.members()).extracting(Cluster.Member::id).containsExactly("n1", "n2", "n4"))
                .thenCancel()
                .verify(SOON);
    }
}
