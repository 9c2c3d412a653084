package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.spi.Metric;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/** Streams where each commit takes long, as over a long link. Slow logs make the delay, and time is virtual. */
class LongLinkStreamTest {

    private static final Duration TRIP = Duration.ofMillis(80);
    private static final RaftConfig DEFAULTS = RaftConfig.defaults();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void eachPieceIsAWholeWindowThatTheUserHasSet(boolean atTheLeader) {
        VirtualCluster cluster = distant(1, DEFAULTS.withProposeAllWindow(256));
        AtomicInteger underWay = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        Flux<String> counted =
                commands(1_024).doOnNext(each -> most.accumulateAndGet(underWay.incrementAndGet(), Math::max));
        Flux<Applied<Long>> stream = at(cluster, atTheLeader, counted).doOnNext(each -> underWay.decrementAndGet());

        assertThat(pieces(cluster, stream)).containsExactly(256, 256, 256, 256);
        assertThat(most).hasValue(256);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void byDefaultPiecesGrowToTheWindow(boolean atTheLeader) {
        VirtualCluster cluster = distant(2, DEFAULTS);

        assertThat(pieces(cluster, at(cluster, atTheLeader, commands(10_000))))
                .containsExactly(256, 1_024, 4_096, 4_096, 528);
        assertThat(cluster.applied(cluster.leader())).isEqualTo(names(10_000));
    }

    @Test
    void piecesOfLargeCommandsGrowToTheirLimitOfBytes() {
        VirtualCluster cluster = distant(3, DEFAULTS);
        String large = "x".repeat(64 << 10);
        int fit = (int) (PieceSize.MAX_PIECE_BYTES >> 16) - 1;

        assertThat(pieces(cluster, at(cluster, true, commands(210).map(each -> large))))
                .containsExactly(15, 60, fit, 210 - 75 - fit);
    }

    @Test
    void aSourceOnAnotherThreadFillsThePiecesToo() {
        VirtualCluster cluster = distant(4, DEFAULTS.withProposeAllWindow(256));
        Flux<String> source = commands(1_024)
                .publishOn(Schedulers.fromExecutor(task -> cluster.time.schedule(task, 100, TimeUnit.MICROSECONDS)));

        assertThat(pieces(cluster, at(cluster, true, source))).hasSize(5).containsSequence(256, 256);
    }

    @Test
    void aSourceThatPausesAfterAFullPieceDoesNotKeepItsLastCommandWaiting() {
        VirtualCluster cluster = distant(5, DEFAULTS.withProposeAllWindow(4));
        Flux<Applied<Long>> stream = at(cluster, true, commands(5).concatWith(Flux.never()));

        assertThat(pieces(cluster, stream.take(5, false))).containsExactly(4, 1);
    }

    @Test
    void aSourceThatWaitsForEachResultLosesNoTime() {
        VirtualCluster cluster = distant(6, DEFAULTS);
        Sinks.Many<String> source = Sinks.many().unicast().onBackpressureBuffer();
        List<Long> times = new ArrayList<>();
        at(cluster, true, source.asFlux().startWith("first"))
                .doOnNext(each -> times.add(cluster.time.now(TimeUnit.MILLISECONDS)))
                .take(5, false)
                .subscribe(each -> source.tryEmitNext("next"));
        cluster.pass(Duration.ofSeconds(1));

        assertThat(times.get(4) - times.get(0)).isLessThan(4 * (TRIP.toMillis() + 5));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nothingIsAppliedAfterARejectionInAGrownPiece(boolean atTheLeader) {
        VirtualCluster cluster = distant(7, DEFAULTS);
        AtomicInteger results = new AtomicInteger();
        Flux<String> source = commands(6_000).map(each -> each.equals("c1500") ? "no" : each);
        Told<Void> told = Told.of(at(cluster, atTheLeader, source)
                .doOnNext(each -> results.incrementAndGet())
                .then());
        cluster.pass(Duration.ofSeconds(2));

        assertThat(told.error()).isInstanceOf(RaftException.Rejected.class);
        assertThat(results).hasValue(1_500);
        for (String id : cluster.nodes.keySet()) {
            assertThat(cluster.applied(id)).isEqualTo(names(1_500));
        }
    }

    @ParameterizedTest
    @CsvSource({"true,leader", "false,leader", "false,itself", "true,handover", "false,handover"})
    void aPrefixIsAppliedWhenAMemberIsCutOffOrTheLeaderChanges(boolean atTheLeader, String fault) {
        VirtualCluster cluster = distant(8, DEFAULTS);
        String leader = cluster.leader();
        String follower = cluster.follower();
        AtomicInteger results = new AtomicInteger();
        Told<Void> told = Told.of(at(cluster, atTheLeader, commands(3_000))
                .doOnNext(each -> results.incrementAndGet())
                .then());
        cluster.pass(TRIP.plus(TRIP.dividedBy(2)));
        switch (fault) {
            case "leader" -> cluster.network.isolate(leader);
            case "itself" -> cluster.network.isolate(follower);
            default -> Told.of(cluster.node(leader).transferLeadership(follower));
        }
        cluster.pass(Duration.ofSeconds(12));
        cluster.network.heal();
        cluster.pass(Duration.ofSeconds(5));

        assertThat(told.done()).isTrue();
        List<String> applied = cluster.applied(cluster.leader());
        assertThat(applied).isEqualTo(names(applied.size()));
        assertThat(results.get()).isBetween(256, applied.size());
        if (told.failed()) {
            assertThat(told.error()).isInstanceOf(RaftException.OutcomeUnknown.class);
        } else {
            assertThat(results).hasValue(3_000);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 1_000})
    void aLeaderWithLessRoomThanTheFollowerGetsSmallerPieces(int room) {
        VirtualCluster cluster = distant(9, DEFAULTS.withMaxPendingProposals(room));
        String follower = cluster.follower();
        cluster.kill(follower);
        cluster.config(DEFAULTS).start(follower);
        cluster.pass(Duration.ofSeconds(2));

        assertThat(pieces(cluster, cluster.node(follower).proposeAll(commands(2_000))))
                .allMatch(commands -> commands <= room);
        assertThat(cluster.applied(cluster.leader())).isEqualTo(names(2_000));
    }

    @Test
    void manyStreamsLeaveRoomForOtherProposals() {
        VirtualCluster cluster = new VirtualCluster(10, 1)
                .config(DEFAULTS.withMaxPendingProposals(4_096).withProposeAllWindow(1_024));
        cluster.slowness().appliesAfter("n1", TRIP); // a slow log would take the streams' pieces one after the other
        cluster.started().pass(Duration.ofSeconds(1));
        Told<Long> streams = Told.of(Flux.range(0, 4)
                .flatMap(stream -> at(cluster, true, commands(2_500)).count())
                .reduce(0L, Long::sum));
        Told<Long> others = Told.of(Flux.interval(TRIP.dividedBy(2), cluster.time)
                .take(20)
                .flatMap(tick -> cluster.node(cluster.leader()).propose("other"))
                .count());
        cluster.pass(Duration.ofSeconds(8));

        assertThat(streams.value()).isEqualTo(10_000);
        assertThat(cluster.measured("n1", Metric.PROPOSALS_REFUSED, null)).isZero();
        assertThat(others.value()).isEqualTo(20);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void piecesStopGrowingBeforeTheAnswerOfThisOrTheNextLeaderIsTooLarge(boolean atTheLeader) {
        VirtualCluster cluster = new VirtualCluster(11, 3);
        cluster.network.carryAtMost(1 << 20);
        cluster.started().logs.values().forEach(log -> log.syncTime(TRIP));
        cluster.pass(Duration.ofSeconds(1));
        cluster.nodes.keySet().forEach(id -> cluster.machine(id).resultPadding = 1_000);

        assertThat(pieces(cluster, at(cluster, atTheLeader, commands(1_500)))).allMatch(commands -> commands <= 262);
    }

    private static VirtualCluster distant(long seed, RaftConfig config) {
        VirtualCluster cluster = new VirtualCluster(seed, 3).config(config).started();
        cluster.logs.values().forEach(log -> log.syncTime(TRIP));
        cluster.pass(Duration.ofSeconds(3));
        return cluster;
    }

    private static Flux<Applied<Long>> at(VirtualCluster cluster, boolean atTheLeader, Flux<String> commands) {
        return cluster.node(atTheLeader ? cluster.leader() : cluster.follower()).proposeAll(commands);
    }

    /** Runs the stream to its end, and counts the results that came together. */
    private static List<Integer> pieces(VirtualCluster cluster, Flux<Applied<Long>> stream) {
        Told<List<Integer>> told = Told.of(stream.map(each -> cluster.time.now(TimeUnit.MILLISECONDS))
                .bufferUntilChanged(millis -> millis, (first, next) -> next - first < TRIP.toMillis() / 2)
                .map(List::size)
                .collectList());
        for (int seconds = 0; seconds < 20 && !told.done(); seconds++) {
            cluster.pass(Duration.ofSeconds(1));
        }
        return told.value();
    }

    private static Flux<String> commands(int count) {
        return Flux.range(0, count).map(i -> "c" + i);
    }

    private static List<String> names(int count) {
        return IntStream.range(0, count).mapToObj(i -> "c" + i).toList();
    }
}
