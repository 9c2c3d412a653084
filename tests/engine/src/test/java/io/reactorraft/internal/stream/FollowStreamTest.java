package io.reactorraft.internal.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.ClusterSteps;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.stream.GapException;
import io.reactorraft.stream.Position;
import io.reactorraft.stream.Positioned;
import io.reactorraft.stream.Update;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

/** A follower of the updates gets each command, or the whole state in place of those that are missing. */
class FollowStreamTest {
    private static final Position FOREIGN = Position.parse("9f3c2a1be07d4c55-1234");

    private final VirtualCluster cluster = new VirtualCluster(7, 3)
            .config(RaftConfig.defaults().withKeepEntries(1))
            .started();
    private final String leader = cluster.leader();
    private final String follower = cluster.follower();

    @Test
    void theStateComesFirstAndEachPositionContinuesOnAnotherMember() {
        write("a");
        Received<Update<String, String>> first = follow(follower, null);
        write("b", "no", "c");
        assertThat(shown(first)).containsExactly("state a", "b", "c");

        assertThat(shown(follow(leader, first.values().get(0).position()))).containsExactly("b", "c");
        assertThat(shown(follow(leader, first.values().get(1).position()))).containsExactly("c");
        assertThat(shown(follow(leader, first.values().get(2).position()))).isEmpty();
    }

    @Test
    void aGapBringsTheState() {
        Position begin = follow(follower, null).values().get(0).position();
        for (String command : List.of("a", "b", "c")) {
            write(command, "no");
            Told.of(cluster.node(follower).snapshot()).after(cluster).value();
        }
        Received<Update<String, String>> compacted = follow(follower, begin);
        Received<Update<String, String>> foreign = follow(follower, FOREIGN);
        write("d");

        assertThat(shown(compacted)).containsExactly("state abc", "d").isEqualTo(shown(foreign));
    }

    @Test
    void theStateWaitsForALeaderAndAStopEndsTheStream() {
        cluster.network.isolate(follower);
        write("a");
        Received<Update<String, String>> waiting = follow(follower, null);
        cluster.pass(Duration.ofMinutes(1));
        assertThat(shown(waiting)).isEmpty();

        cluster.network.heal();
        cluster.pass(Duration.ofSeconds(5));
        assertThat(shown(waiting)).containsExactly("state a");

        ClusterSteps.stop(cluster, follower);
        assertThat(waiting.error).isInstanceOf(RaftException.Stopped.class);
    }

    @Test
    void theStateWaitsForTheStartUnlessTheMemberHalts() {
        write("a", "poison for " + follower);
        ClusterSteps.stop(cluster, follower, leader);
        List<Received<Update<String, String>>> early = new ArrayList<>();
        for (String id : List.of(leader, follower)) {
            var node = cluster.create(id);
            early.add(node.follow(null, () -> cluster.applied(id).get(0)).subscribeWith(new Received<>(9)));
            cluster.pass(Duration.ofSeconds(1));
            Told.of(node.start());
        }
        cluster.pass(Duration.ofSeconds(10));

        assertThat(shown(early.get(0))).containsExactly("state a");
        assertThat(early.get(1).error).isInstanceOf(RaftException.Stopped.class);
    }

    @Test
    void gapsInARowBackOff() {
        VirtualTimeScheduler time = VirtualTimeScheduler.create();
        List<Long> resets = new ArrayList<>();
        new FollowStream(time)
                .follow(
                        null,
                        Mono.just(new Positioned<>("state", FOREIGN)),
                        position -> Flux.error(new GapException(GapException.Kind.UNDONE, "skipped")))
                .subscribe(reset -> resets.add(time.now(TimeUnit.MILLISECONDS)));
        time.advanceTimeBy(Duration.ofSeconds(4));

        assertThat(resets).containsExactly(0L, 0L, 50L, 150L, 350L, 750L, 1_550L, 2_550L, 3_550L);
    }

    private void write(String... commands) {
        for (String command : commands) {
            Told.of(cluster.node(leader).propose(command)).after(cluster);
        }
    }

    private Received<Update<String, String>> follow(String id, @Nullable Position after) {
        Received<Update<String, String>> received = cluster.node(id)
                .follow(after, () -> String.join("", cluster.applied(id)))
                .subscribeWith(new Received<>(Long.MAX_VALUE));
        cluster.pass(Duration.ofSeconds(1));
        return received;
    }

    private static List<String> shown(Received<Update<String, String>> received) {
        return received.values().stream()
                .map(update -> update instanceof Update.Next<String, String> next
                        ? next.command()
                        : "state " + ((Update.Reset<String, String>) update).state())
                .toList();
    }
}
