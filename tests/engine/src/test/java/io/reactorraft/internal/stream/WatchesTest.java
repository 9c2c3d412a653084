package io.reactorraft.internal.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.ClusterSteps;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.VirtualCluster.Journal;
import io.reactorraft.spi.Metric;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** A watcher gets the value now, and always arrives at the latest value. */
class WatchesTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final VirtualCluster cluster = started();
    private final String leader = cluster.leader();
    private final String follower = cluster.follower();

    private static VirtualCluster started() {
        VirtualCluster cluster =
                new VirtualCluster(7, 3).config(RaftConfig.defaults().withKeepEntries(1));
        cluster.network.askPeers();
        cluster.started().pass(Duration.ofSeconds(5));
        return cluster;
    }

    @Test
    void eachChangeComesOnceAndNeitherAnEqualValueNorNullComes() {
        write("a");
        Received<String> watch = watch(() -> text(follower).equals("ab") ? null : text(follower));
        write("no", "b", "c", "no");

        assertThat(watch.values()).containsExactly("a", "abc");
    }

    @Test
    void theFirstValueWaitsUntilItHasEveryAcknowledgedWrite() {
        cluster.network.isolate(follower);
        write("a");
        Received<String> watch = watch(() -> text(follower));
        cluster.pass(Duration.ofMinutes(1));
        assertThat(watch.values()).isEmpty();

        cluster.network.heal();
        cluster.pass(Duration.ofSeconds(5));
        assertThat(watch.values()).containsExactly("a");
    }

    @Test
    @Tag("slow")
    void aWatchThatWasCutOffContinuesAfterASnapshot() {
        Received<String> watch = watch(() -> text(follower));
        cluster.network.isolate(follower);
        for (String command : List.of("a", "b", "c")) {
            write(command, "no");
            Told.of(cluster.node(leader).snapshot()).after(cluster).value();
            cluster.pass(Duration.ofMinutes(1));
        }
        assertThat(cluster.log(leader).firstIndex())
                .isGreaterThan(cluster.log(follower).lastIndex() + 1);
        cluster.network.heal();
        cluster.pass(Duration.ofSeconds(10));

        assertThat(watch.values()).containsExactly("", "abc");
    }

    @Test
    void aSlowSubscriberCostsNoQueriesAndGetsTheLatestValue() {
        AtomicInteger queries = new AtomicInteger();
        Received<String> slow = watch(1, () -> queries.incrementAndGet() + text(follower));
        write("a", "b", "c");
        cluster.pass(SECOND);
        slow.request(1);
        cluster.pass(Watches.MIN_PAUSE);

        assertThat(slow.values()).containsExactly("1", "2abc");
    }

    @Test
    void aSubscriberThatAsksLateGetsNoOldValue() {
        Received<String> late = watch(0, () -> text(follower));
        write("a");
        late.request(2);
        cluster.pass(SECOND);

        assertThat(late.values()).containsExactly("a");
    }

    @Test
    @Tag("slow")
    void aChangeWithoutACommandIsSeen() {
        Journal journal = cluster.machine(follower);
        Received<Integer> watch = watch(journal.setBackTo::size);
        List<String> all = List.of("n1", "n2", "n3");
        all.forEach(id -> cluster.clock(id, Duration.ofHours(1)));
        cluster.pass(Duration.ofMinutes(2));
        write("early");
        all.forEach(id -> cluster.clock(id, Duration.ZERO));
        cluster.pass(Duration.ofMinutes(5));
        write("no");

        assertThat(watch.values()).containsExactly(0, 1);
    }

    @Test
    @Tag("slow")
    void aCrowdSkipsValuesAndArrivesAtTheLast() {
        List<Received<Integer>> crowd = IntStream.range(0, 4 * Watches.MAX_PER_READ + 1)
                .mapToObj(each -> cluster.node(leader)
                        .watch(cluster.applied(leader)::size)
                        .subscribeWith(new Received<>(Long.MAX_VALUE)))
                .toList();
        cluster.pass(SECOND);
        cluster.pass(SECOND);
        for (int count = 1; count <= 3; count++) {
            write("a");
            cluster.pass(Duration.ofMillis(10));
            assertThat(crowd.get(crowd.size() - 1).values())
                    .as("after a quiet time")
                    .endsWith(count);
        }
        Flux.interval(Duration.ofMillis(1), cluster.time)
                .take(997)
                .flatMap(each -> cluster.node(leader).propose("a"))
                .subscribe();
        cluster.pass(SECOND.plus(Watches.MAX_PAUSE));

        assertThat(crowd)
                .allSatisfy(each -> assertThat(each.values())
                        .isSorted()
                        .hasSizeBetween(8, 12)
                        .endsWith(1_000));
    }

    @Test
    void aSlowQueryRestsByItselfButNoLongerThanTheLimit() {
        Received<String> slow = watch(() -> {
            cluster.standStill(follower, Duration.ofMillis(100));
            return text(follower);
        });
        Received<String> quick = watch(() -> text(follower));
        cluster.pass(SECOND);
        for (String command : List.of("a", "b", "c")) {
            write(command);
            cluster.pass(Duration.ofMillis(50));
        }
        assertThat(quick.values()).containsExactly("", "a", "ab", "abc");
        assertThat(slow.values()).containsExactly("", "a");

        cluster.pass(Watches.MAX_PAUSE.plus(VirtualCluster.CONFIG.heartbeatInterval()));
        assertThat(slow.values()).containsExactly("", "a", "abc");
    }

    @Test
    void aFailingQueryOrSubscriberHarmsNoOtherWatch() {
        Received<Integer> failing = watch(() -> 1 / (1 - text(follower).length()));
        cluster.node(follower)
                .watch(() -> text(follower))
                .subscribe(
                        value -> {
                            throw new IllegalStateException("of the subscriber");
                        },
                        error -> {});
        Received<String> sound = watch(() -> text(follower));
        write("a", "b");
        cluster.pass(SECOND);

        assertThat(failing.error).isInstanceOf(ArithmeticException.class);
        assertThat(sound.values()).containsExactly("", "a", "ab");
        assertThat(cluster.measured(follower, Metric.STREAMS_OPEN, null)).isEqualTo(1);
    }

    @Test
    void aHaltFailsTheWatchBeforeItShowsHalfACommand() {
        StringBuilder seen = new StringBuilder();
        Told<Void> watch = Told.of(cluster.node(follower)
                .watch(() -> text(follower))
                .doOnNext(seen::append)
                .then());
        cluster.pass(SECOND);
        write("a", Journal.HALF + " for " + follower);
        cluster.pass(SECOND);

        assertThat(watch.error()).isInstanceOf(RaftException.Stopped.class);
        assertThat(seen).hasToString("a");
    }

    @Test
    void aStopFailsWatchesWithoutDemandAndThoseThatWaitForALeader() {
        Received<String> slow = watch(0, () -> text(follower));
        cluster.network.isolate(follower);
        Received<String> waiting = watch(() -> text(follower));
        ClusterSteps.stop(cluster, follower);

        assertThat(List.of(slow, waiting, watch(() -> "late")))
                .allSatisfy(each -> assertThat(each.error).isInstanceOf(RaftException.Stopped.class));
    }

    @Test
    void aWatchWaitsForTheStartAndShowsNoStateOfTheReplay() {
        write("a", "b");
        ClusterSteps.stop(cluster, follower);
        write("c");
        var node = cluster.create(follower);
        Received<String> early = node.watch(() -> text(follower)).subscribeWith(new Received<>(9));
        cluster.pass(SECOND);
        Told.of(node.start());
        cluster.pass(Duration.ofSeconds(5));

        assertThat(early.values()).containsExactly("abc");
    }

    @Test
    @Tag("slow")
    void tooManyWatchesAreRefused() {
        Flux<String> stream = cluster.node(follower).watch(() -> "value");
        List<Received<String>> open = IntStream.range(0, Watches.MAX_OPEN)
                .mapToObj(each -> stream.subscribeWith(new Received<>(1)))
                .toList();
        assertThat(watch(() -> "value").error).isInstanceOf(RaftException.Overloaded.class);

        open.get(0).cancel();
        Received<String> last = watch(() -> "value");
        cluster.pass(Duration.ofSeconds(20));
        assertThat(last.values()).containsExactly("value");
        assertThat(open.subList(1, open.size())).allMatch(each -> each.values().size() == 1);
    }

    private String text(String id) {
        return String.join("", cluster.applied(id));
    }

    private void write(String... commands) {
        for (String command : commands) {
            Told.of(cluster.node(leader).propose(command)).after(cluster);
        }
    }

    private <T> Received<T> watch(Supplier<@Nullable T> query) {
        return watch(Long.MAX_VALUE, query);
    }

    private <T> Received<T> watch(long demand, Supplier<@Nullable T> query) {
        Received<T> received = cluster.node(follower).<T>watch(query).subscribeWith(new Received<>(demand));
        cluster.pass(SECOND);
        return received;
    }

    @Test
    void manySlowQueriesLetOtherWorkInBetweenThem() {
        AtomicInteger queries = new AtomicInteger();
        List<Integer> queriesBeforeTheRead = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            cluster.node(leader)
                    .watch(() -> {
                        if (text(leader).equals("a")) {
                            cluster.standStill(leader, Watches.MAX_READ_TIME);
                            if (queries.incrementAndGet() == 1) {
                                cluster.node(leader).inspect(queries::get).subscribe(queriesBeforeTheRead::add);
                            }
                        }
                        return text(leader);
                    })
                    .subscribe();
        }
        cluster.pass(SECOND);

        write("a");
        cluster.pass(SECOND);

        assertThat(queries).hasValueGreaterThanOrEqualTo(20);
        assertThat(queriesBeforeTheRead).containsExactly(1);
    }
}
