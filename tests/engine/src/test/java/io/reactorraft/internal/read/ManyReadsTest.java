package io.reactorraft.internal.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Consistency;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.stream.Position;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** As many reads at once as a node takes by default. */
class ManyReadsTest {
    private static final int MOST = RaftConfig.defaults().maxPendingReads();

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(booleans = {true, false})
    void allThatFitAreAnsweredOneMoreIsRefusedAndThenThereIsRoomAgain(boolean onLeader) {
        assertThat(MOST).isEqualTo(100_000);
        VirtualCluster cluster = new VirtualCluster(141, 3).started();
        RaftNode<String, Long> node = cluster.node(onLeader ? cluster.leader() : cluster.follower());
        Told.of(node.propose("x")).after(cluster).value();
        AtomicInteger answered = new AtomicInteger();
        AtomicReference<@Nullable Throwable> failed = new AtomicReference<>();
        for (int i = 0; i < MOST; i++) {
            node.read(() -> cluster.applied(node.id()).size())
                    .subscribe(
                            seen -> {
                                assertThat(seen).isEqualTo(1);
                                answered.incrementAndGet();
                            },
                            failed::set);
        }
        Told<Integer> oneMore = Told.of(node.read(() -> 1));
        cluster.pass(Duration.ofMillis(100));
        assertThat(failed.get()).isNull();
        assertThat(answered).hasValue(MOST);
        assertThat(oneMore.error())
                .isInstanceOfSatisfying(
                        RaftException.Overloaded.class,
                        overloaded -> assertThat(overloaded.retryAfter()).isPositive());
        assertThat(Told.of(node.read(() -> 1)).after(cluster).value()).isEqualTo(1);
    }

    /** Reactor throws an error of this kind at the source instead of handing it to the subscriber. */
    @Test
    void aReaderGetsTheErrorOfAMissingClass() {
        VirtualCluster cluster = new VirtualCluster(143, 3).started();
        Told<Integer> read =
                Told.of(cluster.node(cluster.leader()).read(() -> 1).map(seen -> {
                    throw new NoClassDefFoundError("on purpose");
                }));
        cluster.pass(Duration.ofMillis(100));
        assertThat(read.error()).isInstanceOf(NoClassDefFoundError.class);
    }

    @Test
    void readsThatComeWhileOthersAreConfirmedAreNextWithoutDelay() {
        VirtualCluster cluster = new VirtualCluster(142, 3).started();
        RaftNode<String, Long> leader = cluster.node(cluster.leader());
        Told<Integer> first = Told.of(leader.read(() -> 1));
        cluster.pass(Duration.ofMillis(1)); // on its way to the voters
        Told<Integer> second = Told.of(leader.read(() -> 2));
        cluster.pass(Duration.ofMillis(4)); // two exchanges, one after the other
        assertThat(first.value()).isEqualTo(1);
        assertThat(second.value()).isEqualTo(2);
    }

    /** The first read of a node waits as long as it takes to read the log back, and others are confirmed with it. */
    @Test
    void readsThatWereGivenUpWhileTheNodeStartsTakeNobodysRoom() {
        RaftConfig config = VirtualCluster.CONFIG.withMaxPendingReads(2);
        VirtualCluster cluster = new VirtualCluster(143, 3).config(config).started();
        String id = cluster.follower();
        RaftNode<String, Long> leader = cluster.node(cluster.leader());
        Told.of(leader.propose("x")).after(cluster).value();
        Told.of(cluster.node(id).snapshot()).after(cluster).value();
        Told.of(leader.propose("y")).after(cluster).value();
        Told.of(leader.propose("z")).after(cluster).value();
        cluster.node(id).stop().subscribe();
        cluster.pass(Duration.ofSeconds(1));
        cluster.log(id).forgetEntries(true);
        cluster.log(id).rangeTime(config.requestTimeout().multipliedBy(3).dividedBy(2));
        RaftNode<String, Long> node = cluster.start(id);
        Told<Integer> one = Told.of(node.read(() -> 1));
        Told<Integer> other = Told.of(node.read(() -> 2));
        cluster.pass(config.requestTimeout().plusSeconds(1));
        assertThat(one.failed() && other.failed()).isTrue();
        Told<Integer> next = Told.of(node.read(Consistency.STALE, () -> 3));
        cluster.pass(config.requestTimeout());
        assertThat(next.value()).as("it waits for the log, and is answered").isEqualTo(3);
    }

    /** Compares the work of this thread, which runs all nodes. Quadratic work would take a hundred times as much. */
    @Test
    @Tag("slow")
    void readsThatWaitForAPositionCostLinearWork() {
        VirtualCluster cluster = new VirtualCluster(141, 1).started();
        cpuNanosOfWaitingReads(cluster, 9_000); // loads the classes

        long few = cpuNanosOfWaitingReads(cluster, 9_000);

        assertThat(cpuNanosOfWaitingReads(cluster, 90_000)).isLessThan(50 * few);
    }

    private static long cpuNanosOfWaitingReads(VirtualCluster cluster, int reads) {
        RaftNode<String, Long> node = cluster.node("n1");
        Position now = Told.of(node.readAt(() -> 1)).after(cluster).value().position();
        AtomicInteger answered = new AtomicInteger();
        long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        for (int i = 0; i < reads; i++) {
            node.readAt(now.at(now.index() + 1), () -> 1).subscribe(value -> answered.incrementAndGet());
        }
        Told.of(node.propose("x")).after(cluster).value();
        assertThat(answered).hasValue(reads);
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before;
    }
}
