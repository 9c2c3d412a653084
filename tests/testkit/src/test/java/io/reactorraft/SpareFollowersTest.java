package io.reactorraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A write takes 3 ms here: two hops and a flush. So sparing never pays, and happens in the second half of a trial alone. */
class SpareFollowersTest {
    private static final long WRITE_MILLIS = 3;
    private static final Duration SOON = HeldMessages.MOST_PATIENCE.plusMillis(5);

    private final List<Message> appends = new ArrayList<>();
    private final List<String> acknowledged = new ArrayList<>();
    private VirtualCluster cluster = new VirtualCluster(91, 3);
    private String leader = "";
    private List<String> followers = List.of();

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void aBusyLeaderSendsEachEntryAtOnceOnlyToAMajority(int size) {
        cluster = new VirtualCluster(92, size);
        beginToSpare();

        assertThat(write(40)).containsOnly(WRITE_MILLIS);

        cluster.pass(SOON);
        assertThat(followers.subList(0, size / 2))
                .allSatisfy(id -> assertThat(appendsTo(id)).hasSize(40));
        assertThat(followers.subList(size / 2, size - 1))
                .allSatisfy(id -> assertThat(appendsTo(id)).hasSizeBetween(15, 25));
        assertThat(followers).allSatisfy(id -> assertThat(cluster.applied(id)).isEqualTo(acknowledged));
        assertThat(appends).as("joined appends fit the follower's log").noneMatch(Message::getReject);
    }

    @Test
    void whereItDoesNotPayAllAreSentEverythingAtOnceAgain() {
        beginToSpare();
        write(SparingTrial.COMMITS);
        record();

        write(200);

        assertThat(followers).allSatisfy(id -> assertThat(appendsTo(id)).hasSize(200));
    }

    @Test
    void writesWithPausesBetweenThemAreSentToAllAtOnce() {
        beginToSpare();
        for (int i = 0; i < 10; i++) {
            cluster.pass(HeldMessages.MOST_PATIENCE);
            record();
            write(1);
            assertThat(followers).allSatisfy(id -> assertThat(appendsTo(id)).hasSize(1));
        }
    }

    @Test
    void aNeededFollowerThatFailsHoldsUpOneWrite() {
        beginToSpare();
        write(5);
        cluster.kill(followers.get(0));

        List<Long> millis = write(30);

        assertThat(millis.get(0)).isBetween(WRITE_MILLIS, WRITE_MILLIS + HeldMessages.MOST_PATIENCE.toMillis());
        assertThat(millis.subList(1, 30)).containsOnly(WRITE_MILLIS);
    }

    @Test
    void theFirstToStandAfterTheLeaderHasEveryAcknowledgedWrite() {
        beginToSpare();
        write(5);
        assertThat(cluster.log(followers.get(1)).lastIndex())
                .as("the case")
                .isLessThan(cluster.log(leader).lastIndex());
        cluster.kill(leader);
        cluster.nodes.remove(leader);
        followers.forEach(id -> cluster.network.tellGone(id, leader));

        cluster.pass(LostLeader.WAIT_A_RANK);

        assertThat(cluster.node(followers.get(0)).status().leadership().leading())
                .isTrue();
        assertThat(followers).allSatisfy(id -> assertThat(cluster.applied(id)).isEqualTo(acknowledged));
    }

    @Test
    void theFirstToStandIsNotSparedWhileItIsTheSlowerOne() {
        start();
        cluster.log(followers.get(0)).syncTime(Duration.ofMillis(2));
        write(SparingTrial.COMMITS + 1);
        record();

        assertThat(write(20)).containsOnly(WRITE_MILLIS);

        assertThat(followers).allSatisfy(id -> assertThat(appendsTo(id)).hasSize(20));
    }

    @ParameterizedTest
    @CsvSource({"0, 5", "0, 6", "1, 5", "1, 6"})
    void aTransferOfLeadershipLeavesNoFollowerBehind(int heir, int writes) {
        beginToSpare();
        write(writes);
        assertThat(cluster.log(followers.get(1)).lastIndex())
                .as("the case")
                .isLessThan(cluster.log(leader).lastIndex());

        Told<Leadership> transfer = Told.of(cluster.node(leader).transferLeadership(followers.get(heir)));
        cluster.pass(Duration.ofMillis(2));

        assertThat(cluster.log(followers.get(1)).lastIndex())
                .isEqualTo(cluster.log(leader).lastIndex());
        cluster.pass(Duration.ofMillis(200));
        assertThat(transfer.done() && !transfer.failed()).isTrue();
        assertThat(appends).noneMatch(Message::getReject);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFollowerWithCallersIsNotSparedForAnElectionTimeout(boolean reads) {
        beginToSpare();
        RaftNode<String, Long> follower = cluster.node(followers.get(1));
        Told<?> call = reads ? Told.of(follower.read(() -> 1)) : Told.of(follower.propose("passed on"));
        write(4);
        assertThat(call.done()).isTrue();
        record();

        write(20);

        assertThat(appendsTo(followers.get(1))).hasSize(20);
        write(700);
        assertThat(appendsTo(followers.get(1))).as("in the next trial").hasSizeLessThan(720);
    }

    @Test
    void aLearnerIsNotSpared() {
        cluster = new VirtualCluster(94, 4);
        start();
        Member learner = cluster.member(followers.get(2));
        List<Member> target = new ArrayList<>(
                cluster.nodes.keySet().stream().map(cluster::member).toList());
        target.set(target.indexOf(learner), Member.learner(learner.id(), learner.address()));
        Told<List<Member>> unused = Told.of(cluster.node(leader).membership().reconcile(target));
        cluster.pass(Duration.ofSeconds(1));
        write(SparingTrial.COMMITS + 1);
        record();

        write(20);

        assertThat(appendsTo(followers.get(1))).hasSizeLessThan(20);
        assertThat(appendsTo(followers.get(2))).hasSize(20);
    }

    @Test
    void aFollowerThatCatchesUpDoesNotWait() {
        cluster.config(VirtualCluster.CONFIG.withMaxAppendBytes(1).withMaxInflightMessages(1));
        start();
        String late = followers.get(1);
        cluster.network.isolate(late);
        write(SparingTrial.COMMITS + 1);
        cluster.network.heal();
        long before = cluster.log(late).lastIndex();
        while (cluster.log(late).lastIndex() == before) {
            cluster.pass(Duration.ofMillis(1));
        }

        write(20);

        assertThat(cluster.log(late).lastIndex()).isGreaterThanOrEqualTo(before + 20);
    }

    @ParameterizedTest
    @CsvSource({"1000, 400, true", "1000, 600, false", "1048576, 120000, true", "1048576, 140000, false"})
    void appendsAreJoinedOnlyWithinTheLimits(long maxAppendBytes, int commandBytes, boolean joins) {
        cluster.config(VirtualCluster.CONFIG.withMaxAppendBytes(maxAppendBytes));
        beginToSpare();

        for (int i = 0; i < 10; i++) {
            write("x".repeat(commandBytes));
        }

        cluster.pass(SOON);
        assertThat(appends)
                .allMatch(each -> each.getSerializedSize() <= Math.min(maxAppendBytes, HeldMessages.MAX_JOINED_BYTES));
        assertThat(appends.stream().anyMatch(each -> each.getEntriesCount() > 1))
                .isEqualTo(joins);
        assertThat(cluster.applied(followers.get(1))).isEqualTo(acknowledged);
    }

    private void start() {
        cluster.started().pass(Duration.ofSeconds(2));
        leader = cluster.leader();
        followers = cluster.nodes.keySet().stream()
                .filter(id -> !id.equals(leader))
                .sorted()
                .toList();
    }

    /** The first write is not timed, since the leader was not busy. */
    private void beginToSpare() {
        start();
        write(SparingTrial.COMMITS + 1);
        record();
    }

    private void record() {
        appends.clear();
        cluster.network.lose(message -> {
            if (message.getType() == MessageType.MSG_APPEND || message.getReject()) {
                appends.add(message);
            }
            return false;
        });
    }

    private List<Message> appendsTo(String id) {
        return appends.stream()
                .filter(each -> each.getTo().equals(id) && each.getEntriesCount() > 0)
                .toList();
    }

    /** One after another; answers how many milliseconds each took. */
    private List<Long> write(int count) {
        List<Long> millis = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            millis.add(write("command " + acknowledged.size()));
        }
        return millis;
    }

    private long write(String command) {
        Told<Applied<Long>> written = Told.of(cluster.node(leader).propose(command));
        long millis = 0;
        for (; !written.done(); millis++) {
            cluster.pass(Duration.ofMillis(1));
        }
        assertThat(written.failed()).isFalse();
        acknowledged.add(command);
        return millis;
    }
}
