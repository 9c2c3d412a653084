package io.reactorraft.internal.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.ClusterSteps;
import io.reactorraft.Committed;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.RaftPart;
import io.reactorraft.Session;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.VirtualCluster.Journal;
import io.reactorraft.VirtualCluster.Locks;
import io.reactorraft.internal.threads.SerialQueue;
import io.reactorraft.spi.Metric;
import io.reactorraft.stream.GapException;
import io.reactorraft.stream.Position;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/** A subscriber gets exactly the commands that took effect, or is told of a gap. */
class CommitStreamsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    private final VirtualCluster cluster = withPart();
    private final String leader = cluster.leader();
    private final String follower = cluster.follower();
    private final Position begin =
            Told.of(cluster.node(leader).readAt(() -> 0)).after(cluster).value().position();

    private static VirtualCluster withPart() {
        VirtualCluster cluster =
                new VirtualCluster(7, 3).config(RaftConfig.defaults().withKeepEntries(1));
        cluster.network.askPeers();
        ALL.forEach(id -> cluster.part(id, "locks", 1));
        cluster.started().pass(Duration.ofSeconds(5));
        return cluster;
    }

    @Test
    void rejectionsRetriesAndCommandsOfPartsAreLeftOut() {
        Follow live = follow(follower, begin, Long.MAX_VALUE);
        write("a", "no");
        Told.of(cluster.node(leader).proposeAll(Flux.just("b", "no", "lost")).then())
                .after(cluster);
        Told.of(locks(leader).propose("lock")).after(cluster).value();
        Session<String, Long> session =
                Told.of(cluster.node(follower).session()).after(cluster).value();
        cluster.network.loseAnswers(follower, answer -> cluster.network.answerAgain());
        Told<?> once = Told.of(session.propose("once").retry(3));
        cluster.pass(Duration.ofSeconds(15));
        once.value();

        assertThat(live.commands()).containsExactly("a", "b", "once");
        assertThat(follow(leader, begin, Long.MAX_VALUE).seen).isEqualTo(live.seen);
        assertThat(follow(locks(follower).committed(begin), 9).commands()).containsExactly("lock");
    }

    @Test
    void aCommandHasTheTimeThatApplyGotAlsoAfterARestart() {
        cluster.clock(leader, Duration.ofSeconds(8));
        write("early");
        cluster.clock(leader, Duration.ZERO);
        write("late");
        Journal journal = cluster.machine(follower);
        snapshot(follower, 1);
        restart(follower);

        assertThat(follow(follower, begin, 9).seen)
                .extracting(Committed::time)
                .isEqualTo(journal.times)
                .hasSize(2);
    }

    @Test
    void theLogIsReadOnlyOnDemandAndOnceForAllSubscribersAtOnePlace() {
        write("a", "b", "c");
        AtomicInteger reads = new AtomicInteger();
        cluster.log(follower).readsAfter(Mono.fromRunnable(reads::incrementAndGet));
        List<Follow> all = IntStream.range(0, 20)
                .mapToObj(each -> follow(follower, begin, 0))
                .toList();
        assertThat(reads).hasValue(0);

        all.forEach(each -> each.request(2));
        cluster.pass(SECOND);
        assertThat(all).allSatisfy(each -> assertThat(each.commands()).containsExactly("a", "b"));
        assertThat(reads).hasValue(1);

        all.get(0).request(1);
        cluster.pass(SECOND);
        assertThat(reads).as("nothing is kept for subscribers without demand").hasValue(2);
    }

    @Test
    void aSubscriberThatKeepsUpReadsTheLogOnlyForALargeBatch() {
        Follow live = follow(leader, begin, Long.MAX_VALUE);
        AtomicInteger reads = new AtomicInteger();
        cluster.log(leader).readsAfter(Mono.fromRunnable(reads::incrementAndGet));
        write("a", "b", "x".repeat((int) StreamLogReader.MAX_KEPT_BYTES / RecentEntries.BATCHES), "c");

        assertThat(live.seen).hasSize(4);
        assertThat(reads).hasValue(1);
    }

    @Test
    void aPositionAheadOfTheMemberWaits() {
        cluster.network.isolate(follower);
        Position written = Told.of(cluster.node(leader).proposeAt("a"))
                .after(cluster)
                .value()
                .position();
        write("b");
        Follow ahead = follow(follower, written, 9);
        assertThat(ahead.seen).isEmpty();

        cluster.network.heal();
        cluster.pass(Duration.ofSeconds(5));
        assertThat(ahead.commands()).containsExactly("b");
    }

    @Test
    void onlyALostCommandOfTheSameStateMachineIsAGap() {
        write("a");
        snapshot(follower, 2);
        assertThat(cluster.log(follower).firstIndex()).isGreaterThan(begin.index() + 1);
        restart(follower);

        assertThat(follow(follower, begin, 9).gap()).isEqualTo(GapException.Kind.COMPACTED);
        Follow quiet = follow(locks(follower).committed(begin), 9);
        Told.of(locks(leader).propose("lock")).after(cluster).value();
        cluster.pass(SECOND);
        assertThat(quiet.commands()).containsExactly("lock");
    }

    @Test
    void anOpenStreamHoldsTheLogUntilItIsCancelled() {
        Follow slow = follow(follower, begin, 0);
        write("a");
        snapshot(follower, 3);
        slow.request(1);
        cluster.pass(SECOND);
        assertThat(slow.commands()).containsExactly("a");

        long held = cluster.log(follower).firstIndex();
        slow.cancel();
        snapshot(follower, 1);
        assertThat(cluster.log(follower).firstIndex()).isGreaterThan(held + 1);
    }

    @Test
    void metersShowTheOpenStreamsAndTheLagOfTheSlowest() {
        Follow slow = follow(follower, begin, 1);
        follow(follower, begin, Long.MAX_VALUE);
        write("a", "b", "c");
        cluster.pass(SECOND);
        assertThat(meters()).containsExactly(2L, 2L);

        slow.request(2);
        cluster.pass(SECOND);
        slow.cancel();
        cluster.pass(SECOND);
        assertThat(meters()).containsExactly(1L, 0L);

        ClusterSteps.stop(cluster, follower);
        assertThat(meters()).containsExactly(0L, 0L);
    }

    @Test
    void theLagShowsASubscriberThatFailsAndTriesAgain() {
        write("a", "b", "c", "d");
        Disposable failing = cluster.node(follower)
                .committed(begin)
                .concatMap(command -> Mono.error(new IllegalStateException("the target is down")))
                .retryWhen(
                        Retry.fixedDelay(Long.MAX_VALUE, Duration.ofSeconds(10)).scheduler(cluster.time))
                .subscribe();
        for (int second = 0; second < 2 * AbandonedLag.MAX_AGE.toSeconds(); second++) {
            cluster.pass(SECOND);
            assertThat(meters().get(1)).isGreaterThanOrEqualTo(3);
        }

        failing.dispose();
        cluster.pass(AbandonedLag.MAX_AGE.plus(SECOND));
        assertThat(meters()).containsExactly(0L, 0L);
    }

    @Test
    void aStopFailsAStreamThatHasNoDemand() {
        Follow slow = follow(follower, begin, 0);
        ClusterSteps.stop(cluster, follower);

        assertThat(slow.error).isInstanceOf(RaftException.Stopped.class);
        assertThat(follow(follower, begin, 1).error).isInstanceOf(RaftException.Stopped.class);
    }

    @Test
    void aSkipIsAGapOnlyForThoseWhoMayHaveSeenTheEntry() {
        Follow ofHalted = follow(leader, begin, 9);
        Follow ofAbsent = follow(follower, begin, 9);
        String other = ClusterSteps.third(cluster, leader, follower);
        write("a", Journal.HALF + " for " + leader + " " + other);
        cluster.pass(SECOND);
        assertThat(ofHalted.error).isInstanceOf(RaftException.Stopped.class);
        Position undone = begin.at(ofAbsent.seen.get(1).index());

        cluster.network.isolate(follower);
        cluster.pass(Duration.ofSeconds(20));
        ClusterSteps.skipWhereHalted(cluster, follower);
        cluster.pass(Duration.ofSeconds(5));
        cluster.log(follower).rangeTime(Duration.ofMillis(20));
        cluster.network.heal();
        List<Follow> meanwhile = new ArrayList<>();
        for (int step = 0; step < 5_000; step++) { // also while the member applies its log again
            cluster.pass(Duration.ofMillis(1));
            if (ofAbsent.error != null && meanwhile.size() < 300) {
                meanwhile.add(cluster.node(follower).committed(begin).subscribeWith(new Follow(9)));
            }
        }
        write("b");
        assertThat(meanwhile).flatMap(each -> each.seen).map(Committed::command).containsOnly("a", "b");

        assertThat(ofAbsent.gap()).isEqualTo(GapException.Kind.UNDONE);
        for (String id : ALL) {
            assertThat(follow(id, undone, 9).gap()).as(id).isEqualTo(GapException.Kind.UNDONE);
            assertThat(follow(id, begin, 9).commands()).as(id).containsExactly("a", "b");
        }
    }

    @Test
    void aSubscriberThatThrowsHarmsNoOther() {
        Follow sound = follow(follower, begin, Long.MAX_VALUE);
        cluster.node(follower)
                .committed(begin)
                .subscribe(
                        command -> {
                            throw new IllegalStateException("of the subscriber");
                        },
                        error -> {});
        write("a", "b");

        assertThat(sound.commands()).containsExactly("a", "b");
        cluster.pass(SECOND);
        assertThat(meters()).containsExactly(1L, 0L);
    }

    @Test
    void longReplaysTakeTurnsAndShareTheirReads() {
        Told.of(cluster.node(leader)
                .proposeAll(Flux.range(0, 3_000).map(String::valueOf))
                .then());
        cluster.pass(Duration.ofSeconds(5));
        cluster.log(leader).readsAtMost(Integer.MAX_VALUE);
        AtomicInteger reads = new AtomicInteger();
        cluster.log(leader).readsAfter(Mono.fromRunnable(reads::incrementAndGet));
        List<String> order = new ArrayList<>();
        for (String name : List.of("first", "second")) {
            cluster.node(leader).committed(begin).subscribe(command -> order.add(name), error -> {});
        }
        cluster.pass(SECOND);

        assertThat(order).hasSize(6_000);
        assertThat(order.indexOf("second")).isEqualTo(StreamScheduler.MAX_PER_TURN);
        assertThat(reads).hasValue(1 + 3_000 / StreamLogReader.MAX_READ_ENTRIES);
    }

    @Test
    void commandsBeyondTheLimitOfMemoryAreReadAgain() {
        String large = "x".repeat((int) StreamLogReader.MAX_KEPT_BYTES / 4);
        write(large, large, large, large, large);
        AtomicInteger reads = new AtomicInteger();
        cluster.log(leader).readsAfter(Mono.fromRunnable(reads::incrementAndGet));
        Flux<Committed<String>> all = cluster.node(leader).committed(begin).take(5);
        Told<Long> twice = Told.of(all.concatWith(all).count()).after(cluster);

        assertThat(twice.value()).isEqualTo(10);
        assertThat(reads).hasValue(10);
    }

    @Test
    void aCrowdOfStreamsLetsOtherSignalsPass() {
        List<Runnable> tasks = new ArrayList<>();
        SerialQueue signals = new SerialQueue(Schedulers.fromExecutor(tasks::add));
        StreamScheduler turns = new StreamScheduler(signals);
        List<String> order = new ArrayList<>();
        IntStream.range(0, 100)
                .forEach(each -> turns.add(() -> order.add("turn") ? StreamScheduler.MAX_PER_TURN / 2 : 0));
        signals.post(() -> order.add("leadership"));
        tasks.get(0).run();

        assertThat(order).hasSize(101);
        assertThat(order.indexOf("leadership")).isEqualTo(2);
    }

    @Test
    void aMemberThatHaltsBeforeItIsReadyFailsItsStreams() {
        write("a", "poison for " + follower);
        ClusterSteps.stop(cluster, follower);
        Follow early = cluster.start(follower).committed(begin).subscribeWith(new Follow(9));
        cluster.pass(Duration.ofSeconds(5));

        assertThat(early.error).isInstanceOf(RaftException.Stopped.class).hasMessageContaining("could not apply");
    }

    @Test
    void aReadThatFailsEndsTheStreamAndNotTheNode() {
        write("a");
        IllegalStateException refused = new IllegalStateException("too many reads wait");
        cluster.log(follower).readsAfter(Mono.error(refused));
        assertThat(follow(follower, begin, 1).error).isSameAs(refused);

        cluster.log(follower).readsAfter(Mono.empty());
        assertThat(follow(follower, begin, 1).commands()).containsExactly("a");
    }

    @Test
    void tooManyStreamsAreRefused() {
        Flux<Committed<String>> stream = cluster.node(follower).committed(begin);
        List<Follow> open = IntStream.range(0, CommitStreams.MAX_OPEN)
                .mapToObj(each -> stream.subscribeWith(new Follow(0)))
                .toList();
        assertThat(stream.subscribeWith(new Follow(0)).error).isInstanceOf(RaftException.Overloaded.class);

        open.get(0).cancel();
        assertThat(stream.subscribeWith(new Follow(0)).error).isNull();
        assertThat(open).allMatch(each -> each.error == null);
    }

    private List<Long> meters() {
        return List.of(
                cluster.measured(follower, Metric.STREAMS_OPEN, null),
                cluster.measured(follower, Metric.STREAMS_LAG, null));
    }

    private RaftPart<Locks, String, Long> locks(String id) {
        return cluster.node(id).part(Locks.class);
    }

    private void write(String... commands) {
        for (String command : commands) {
            Told.of(cluster.node(cluster.leader()).propose(command)).after(cluster);
        }
    }

    /** The log stays back to the older of two snapshots. */
    private void snapshot(String id, int times) {
        for (int taken = 0; taken < times; taken++) {
            write("no", "no");
            Told.of(cluster.node(id).snapshot()).after(cluster).value();
        }
    }

    private void restart(String id) {
        ClusterSteps.stop(cluster, id);
        cluster.start(id);
        cluster.pass(Duration.ofSeconds(5));
    }

    private Follow follow(String id, Position after, long demand) {
        return follow(cluster.node(id).committed(after), demand);
    }

    private Follow follow(Flux<Committed<String>> stream, long demand) {
        Follow follow = stream.subscribeWith(new Follow(demand));
        cluster.pass(SECOND);
        return follow;
    }

    private static final class Follow extends Received<Committed<String>> {
        Follow(long firstDemand) {
            super(firstDemand);
        }

        List<String> commands() {
            assertThat(error).isNull();
            return seen.stream().map(Committed::command).toList();
        }

        GapException.@Nullable Kind gap() {
            return error instanceof GapException gap ? gap.kind() : null;
        }
    }
}
