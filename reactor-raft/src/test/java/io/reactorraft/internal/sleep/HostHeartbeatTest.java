package io.reactorraft.internal.sleep;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftConfig;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.SleepList;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Two hosts in virtual time, whose nodes are stand-ins. The simulation of hosts has real nodes. */
class HostHeartbeatTest {
    private static final Pace PACE = Pace.of(RaftConfig.defaults());

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final Host a = new Host("a", 1);
    private final Host b = new Host("b", 2);

    private final class Host {
        private final String id;
        private final HostHeartbeat heartbeat;
        private final List<Message> sent = new ArrayList<>();
        private final List<Long> carriers = new ArrayList<>();
        private final List<Long> alerted = new ArrayList<>();
        private final List<Runnable> stuckTasks = new ArrayList<>();
        private final Set<Long> withNews = new HashSet<>();
        private boolean isCutOff;
        private boolean isStuck;

        Host(String id, long seed) {
            this.id = id;
            Scheduler mayStick = Schedulers.fromExecutor(task -> {
                if (isStuck) {
                    stuckTasks.add(task);
                } else {
                    task.run();
                }
            });
            heartbeat = new HostHeartbeat(List.of(time, mayStick), time, () -> time.now(TimeUnit.NANOSECONDS), seed);
        }

        Host other() {
            return id.equals("a") ? b : a;
        }

        Sleeper sleeper(long token, List<String> partners) {
            return new Sleeper(
                    token,
                    partners,
                    new Sleeper.Owner(
                            PACE,
                            message -> send(token, message.build()),
                            () -> withNews.contains(token),
                            () -> alerted.add(token)));
        }

        private void send(long carrier, Message message) {
            sent.add(message);
            carriers.add(carrier);
            if (!isCutOff && message.getTo().equals(other().id)) {
                other().heartbeat.heard(id, message.getSleepList());
            }
        }

        Sleeper agree(long token) {
            Sleeper sleeper = sleeper(token, List.of(other().id));
            assertThat(heartbeat.add(sleeper)).isTrue();
            heartbeat.list(sleeper);
            return sleeper;
        }
    }

    private record Group(Sleeper onA, Sleeper onB) {}

    private void pass(long millis) {
        time.advanceTimeBy(Duration.ofMillis(millis));
    }

    private List<Group> asleep(int count) {
        List<Group> groups = IntStream.rangeClosed(1, count)
                .mapToObj(token -> new Group(a.agree(token), b.agree(token)))
                .toList();
        pass(3_000);
        assertThat(groups).allMatch(group -> a.heartbeat.fallAsleep(group.onA) && b.heartbeat.fallAsleep(group.onB));
        a.sent.clear();
        a.carriers.clear();
        return groups;
    }

    @Test
    void threeSmallHeartbeatsInAnElectionTimeoutStandForAThousandGroupsWhichCarryThemInTurn() {
        asleep(1_000);

        pass(9_000);

        assertThat(a.sent).hasSize(30).allMatch(message -> message.getSerializedSize() < 40);
        assertThat(a.carriers).doesNotHaveDuplicates();
        assertThat(a.alerted).isEmpty();
    }

    @Test
    void aHostThatHasListedNothingIsSentNothingByALeaderThatOffersSleep() {
        Sleeper leader = a.sleeper(1, List.of("b"));
        a.heartbeat.add(leader);

        pass(10_000);

        assertThat(a.sent).isEmpty();
        assertThat(a.heartbeat.fallAsleep(leader)).isFalse();
    }

    @Test
    void aNodeThatWakesAlertsItsOwnGroupAloneAlsoIfTheFirstHeartbeatsAreLost() {
        List<Group> groups = asleep(3);
        b.isCutOff = true;
        b.heartbeat.remove(groups.get(1).onB);
        pass(400);
        b.isCutOff = false;
        pass(400);

        assertThat(a.alerted).containsOnly(2L);
        assertThat(a.heartbeat.silentPartners(groups.get(1).onA)).isEmpty();
    }

    @Test
    void theLastNodeThatWakesIsNotTakenForASilentHostAndThenTheRoundsEnd() {
        Group group = asleep(1).get(0);
        b.heartbeat.remove(group.onB);
        pass(5_000);
        assertThat(a.alerted).containsOnly(1L);
        assertThat(a.heartbeat.silentPartners(group.onA)).isEmpty();

        a.heartbeat.remove(group.onA);
        pass(3_000);
        long tasks = time.getScheduledTaskCount();
        pass(60_000);
        assertThat(time.getScheduledTaskCount()).isEqualTo(tasks);
    }

    @Test
    void oneAndAHalfElectionTimeoutsOfSilenceAlertAllNodesABoundedNumberInEachRound() {
        List<Group> groups = asleep(HostHeartbeat.MAX_ALERTS + 1);
        b.isCutOff = true;
        pass(1_200);
        assertThat(a.alerted).isEmpty();

        for (int round = 0; round < 4 && a.alerted.isEmpty(); round++) {
            pass(100);
        }
        assertThat(a.alerted).hasSize(HostHeartbeat.MAX_ALERTS);
        assertThat(a.heartbeat.silentPartners(groups.get(0).onA)).containsExactly("b");

        groups.subList(0, HostHeartbeat.MAX_ALERTS).forEach(group -> a.heartbeat.remove(group.onA));
        pass(100);
        assertThat(a.alerted).hasSize(groups.size()).doesNotHaveDuplicates();
    }

    @Test
    void oneStuckLoopSilencesTheHostAndKeepsItsOtherNodesAwake() {
        Group group = asleep(1).get(0);
        a.isStuck = true;
        pass(700);
        assertThat(a.alerted).containsExactly(1L);
        assertThat(b.heartbeat.isVouchedFor(group.onB)).isTrue();

        pass(1_000);
        assertThat(b.heartbeat.silentPartners(group.onB)).containsExactly("a");
        assertThat(a.heartbeat.isVouchedFor(group.onA)).isFalse();
        assertThat(a.heartbeat.add(a.sleeper(2, List.of("b")))).isFalse();

        a.isStuck = false;
        a.stuckTasks.forEach(Runnable::run);
        assertThat(a.heartbeat.add(a.sleeper(2, List.of("b")))).isTrue();
    }

    @Test
    void theRoundsOfAClosedHostEndAlthoughALoopHasDroppedItsTask() {
        a.agree(1);
        a.isStuck = true;
        pass(200);

        a.heartbeat.close();
        long tasks = time.getScheduledTaskCount();
        pass(60_000);

        assertThat(time.getScheduledTaskCount()).isEqualTo(tasks);
    }

    @Test
    void aHostThatHasForgottenTheOthersListGetsItAgain() {
        Group group = asleep(1).get(0);
        a.isCutOff = true;
        a.heartbeat.remove(group.onA);
        pass(3_000);
        a.isCutOff = false;

        Sleeper again = a.sleeper(1, List.of("b"));
        a.heartbeat.add(again);
        pass(1_000);

        assertThat(a.heartbeat.isVouchedFor(again)).isTrue();
    }

    @Test
    void newsThatWakeNoLoopAreFoundWithinAnElectionTimeout() {
        asleep(3);
        a.withNews.add(3L);

        pass(1_000);

        assertThat(a.alerted).containsExactly(3L);
    }

    @Test
    void nodesBeyondTheLimitStayAwakeAndALongerListIsIgnored() {
        List<Sleeper> all = IntStream.rangeClosed(1, HostHeartbeat.MAX_SLEEPERS)
                .mapToObj(a::agree)
                .toList();
        assertThat(a.heartbeat.add(a.sleeper(-1, List.of("b")))).isFalse();

        SleepList.Builder list = SleepList.newBuilder().setVersion(1).setHasTokens(true);
        LongStream.rangeClosed(1, HostHeartbeat.MAX_SLEEPERS + 1).forEach(list::addTokens);
        a.heartbeat.heard("b", list.build());

        assertThat(a.heartbeat.isVouchedFor(all.get(0))).isFalse();
    }
}
