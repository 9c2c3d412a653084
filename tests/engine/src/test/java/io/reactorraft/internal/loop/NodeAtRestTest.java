package io.reactorraft.internal.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.proto.MessageType;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What "At rest" of the design promises of a node without work, as seen from outside. */
class NodeAtRestTest {

    private final VirtualCluster cluster = new VirtualCluster(112, 3).started();

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", "n3"})
    void theLoopOfARestingNodeGoesRoundAThirdAsOften(String id) {
        cluster.pass(Duration.ofSeconds(5));

        long turns = IntStream.range(0, 1_000)
                .mapToLong(i -> {
                    cluster.pass(Duration.ofMillis(10));
                    return cluster.node(id).status().takenNanos();
                })
                .distinct()
                .count();

        assertThat(turns).as("in 100 ticks").isBetween(33L, 35L);
    }

    /** What is lost while the group was at rest is sent again as soon as ever. */
    @Test
    void aProposalEndsTheLeadersRest() {
        String leader = cluster.leader();
        for (int i = 0; i < 10; i++) {
            cluster.network.lose(message -> false);
            cluster.pass(Duration.ofSeconds(5).plusMillis(30L * i));
            cluster.network.lose(message -> message.getType() == MessageType.MSG_APPEND);
            Told<Applied<Long>> proposed = Told.of(cluster.node(leader).propose("a"));
            long before = cluster.network.sent(leader, MessageType.MSG_HEARTBEAT);

            cluster.pass(Duration.ofMillis(105));

            assertThat(cluster.network.sent(leader, MessageType.MSG_HEARTBEAT))
                    .as("within a tick after proposal %s", i)
                    .isGreaterThan(before);
            assertThat(proposed.done()).isFalse();

            cluster.network.lose(message -> false);
            cluster.pass(Duration.ofMillis(110));
            assertThat(proposed.done())
                    .as("sent again to whoever answers the second heartbeat, proposal %s", i)
                    .isTrue();
        }
    }

    /** The next tick is soon enough for it, but not the one behind a rest. */
    @ParameterizedTest
    @ValueSource(ints = {0, 100, 200})
    void aChangeOfTheMembersDoesNotWaitForTheEndOfARest(int millisIntoIt) {
        cluster.pass(Duration.ofSeconds(5).plusMillis(millisIntoIt));
        String leader = cluster.leader();
        long before = cluster.log(leader).lastIndex();

        cluster.node(leader).membership().remove(cluster.follower()).subscribe();
        cluster.pass(Duration.ofMillis(110));

        assertThat(cluster.log(leader).lastIndex()).isGreaterThan(before);
    }

    /** What wakes a follower between two ticks comes after time that is over, and costs no patience with a leader just heard. */
    @Test
    void restingDoesNotShortenAFollowersElectionTimeout() {
        cluster.pass(Duration.ofSeconds(5));
        String leader = cluster.leader();
        String follower = cluster.follower();
        for (int i = 0; i < 50; i++) {
            cluster.pass(Duration.ofMillis(70));
            cluster.node(leader).read(() -> 1).subscribe();
            cluster.pass(Duration.ofMillis(5));
            Duration heard = patience(follower);
            cluster.pass(Duration.ofMillis(100));
            assertThat(heard.minus(patience(follower)))
                    .as("lost in one tick, after read %s", i)
                    .isLessThanOrEqualTo(Duration.ofMillis(200));
        }
    }

    private Duration patience(String id) {
        return Objects.requireNonNull(cluster.node(id).status().timers()).election();
    }
}
