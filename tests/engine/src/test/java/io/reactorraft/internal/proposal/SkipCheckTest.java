package io.reactorraft.internal.proposal;

import static io.reactorraft.VirtualCluster.Journal.HALF;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.ClusterSteps;
import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.Role;
import io.reactorraft.SnapshotMeta;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.proto.Standing;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** A skip never takes an acknowledged write away in silence, and never halts the group for good. */
class SkipCheckTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration ELECTIONS = Duration.ofSeconds(10);
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    private final VirtualCluster cluster = new VirtualCluster(452, 3)
            .config(RaftConfig.defaults().withKeepEntries(1).withSnapshotPause(Duration.ofMillis(100)));

    SkipCheckTest() {
        cluster.network.askPeers();
        cluster.started();
        Told.of(cluster.node("n1").transferLeadership("n1"));
        cluster.pass(SECOND.multipliedBy(3));
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(booleans = {false, true})
    void aVoterThatIsAwayMustBeNamedAndKeepsAnAlarmIfItHadAppliedTheEntry(boolean isKilled) {
        long index = acknowledgedByN1Alone();
        if (isKilled) {
            cluster.kill("n1");
        } else {
            cluster.network.isolate("n1");
        }
        cluster.pass(ELECTIONS);
        assertThat(skip("n2", index).error())
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("acknowledged the entry at index " + index + ": n1.");
        assertThat(skip("n2", index, "n3").error()).hasMessageContaining(": n1.");
        assertThat(skip("n2", index, "n1", "n9").error()).hasMessageContaining("'n9' is named as absent");
        assertSkipped(skip("n2", index, "n1"));

        if (isKilled) {
            cluster.start("n1");
        }
        cluster.network.heal();
        cluster.pass(Duration.ofMinutes(2));
        assertThatN1AloneTellsOf(index);
    }

    @Test
    void aMemberRaisesAnAlarmIfALeadersSnapshotUndoesAnEntryThatItHadApplied() {
        long index = acknowledgedByN1Alone();
        cluster.network.isolate("n1");
        cluster.pass(ELECTIONS);
        assertSkipped(skip("n2", index, "n1"));
        for (int i = 0; i < 3; i++) {
            Told.of(cluster.node("n2").propose("no")).after(cluster);
            List.of("n2", "n3").forEach(id -> Told.of(cluster.node(id).snapshot()));
            cluster.pass(SECOND);
        }
        assertThat(cluster.node("n2").status().firstIndex()).isGreaterThan(index + 3);
        cluster.network.heal();
        cluster.pass(ELECTIONS);
        assertThatN1AloneTellsOf(index);
    }

    @Test
    void aNamedVoterThatHadHaltedAndAMemberThatJoinsLaterRaiseNoAlarm() {
        long index = haltAt(HALF + " for n1 n2 n3");
        cluster.network.isolate("n1");
        cluster.pass(ELECTIONS);
        List.of("n2", "n3").forEach(id -> cluster.snapshots(id).savesAfter(Mono.never())); // n4 replays the log
        assertSkipped(skip("n2", index, "n1"));
        cluster.network.heal();
        cluster.pass(ELECTIONS);
        Told.of(cluster.node("n2").membership().add(Member.learner("n4", "host4:7000")));
        cluster.join("n4", "host2:7000");
        cluster.pass(ELECTIONS);
        for (String id : List.of("n1", "n4")) {
            assertThat(cluster.node(id).status().alarms()).as(id).isEmpty();
            assertThat(cluster.applied(id)).as(id).containsExactly("before");
        }
    }

    @Test
    void aVoterThatHasNotReachedTheEntryIsWaitedFor() {
        long index = haltAt(HALF);
        String lagging = ClusterSteps.others(cluster, haltedLeader()).get(0);
        cluster.network.says(lagging, following().setHaltedIndex(0).build());
        assertThat(skip(haltedLeader(), index).error())
                .isInstanceOf(RaftException.Overloaded.class)
                .hasMessageContaining("have not said that they halted at index " + index + ": " + lagging);
        cluster.network.says(lagging, following().setHaltedIndex(index + 1).build());
        assertThat(skip(haltedLeader(), index, lagging).error())
                .hasMessageContaining(lagging + " has applied the entry");
    }

    @Test
    void aSkipIsRefusedWhileNoMemberHasAStateFromBefore() {
        ALL.forEach(this::loseTheStateFromBefore);
        long index = haltAt(HALF);
        long last = cluster.node(haltedLeader()).status().lastIndex();
        assertThat(skip("n1", index, "n1", "n2", "n3").error())
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("could not undo the entry at index " + index)
                .hasMessageContaining("unreadable");
        assertThat(cluster.node(haltedLeader()).status().lastIndex()).isEqualTo(last);
    }

    @Test
    void aVoterWithoutAStateFromBeforeMustBeNamedAndFollowsAfterARestart() {
        loseTheStateFromBefore("n3");
        long index = haltAt(HALF);
        Told.of(cluster.node("n1").transferLeadership("n1"));
        cluster.pass(ELECTIONS);
        assertThat(skip("n1", index).error()).hasMessageStartingWith("n3 could not undo the entry");
        assertSkipped(skip("n1", index, "n3"));
        assertThat(cluster.node("n3").status().alarms()).anyMatch(alarm -> alarm.kind() == Alarm.Kind.APPLIER_HALTED);

        cluster.kill("n3");
        cluster.snapshots("n3").findsAfter(Mono.empty());
        cluster.start("n3");
        cluster.pass(ELECTIONS);
        assertThat(cluster.applied("n3")).containsExactly("before");
        assertThat(cluster.node("n3").status().alarms()).noneMatch(alarm -> alarm.kind() == Alarm.Kind.APPLIER_HALTED);
    }

    private void loseTheStateFromBefore(String id) {
        Told.of(cluster.node(id).snapshot()).after(cluster).value();
        cluster.snapshots(id).findsAfter(Mono.error(new IllegalStateException("unreadable")));
    }

    @Test
    void aSkipIsRefusedIfTheOnlySnapshotIsDamaged() {
        Told.of(cluster.node("n1").propose("first")).after(cluster).value();
        ALL.forEach(id -> {
            Told.of(cluster.node(id).snapshot()).after(cluster).value();
            cluster.snapshots(id).damageAll();
        });
        assertThat(skip("n1", haltAt(HALF)).error()).hasMessageContaining("could not undo the entry");
    }

    @Test
    void aSnapshotThatIsBeingSavedDoesNotBringAnUndoneEntryBack() {
        long index = acknowledgedByN1Alone();
        Sinks.Empty<Void> slowDisk = Sinks.empty();
        cluster.snapshots("n1").savesAfter(slowDisk.asMono());
        Told<SnapshotMeta> withTheEntry = Told.of(cluster.node("n1").snapshot()).after(cluster);
        cluster.network.isolate("n1");
        cluster.pass(ELECTIONS);
        assertSkipped(skip("n2", index, "n1"));
        cluster.network.heal();
        cluster.pass(ELECTIONS);
        slowDisk.tryEmitEmpty();
        cluster.pass(ELECTIONS);
        assertThat(withTheEntry.error()).isInstanceOf(RaftException.Overloaded.class);

        cluster.kill("n1");
        cluster.start("n1");
        cluster.pass(ELECTIONS);
        assertThat(cluster.applied("n1")).containsExactly("before");
    }

    @Test
    void aMemberThatAppliesEntriesAgainDoesNotGoBackToEarlierMembers() {
        Told.of(cluster.node("n1").propose("first")).after(cluster).value();
        Told.of(cluster.node("n1").membership().add(Member.learner("n4", "host4:7000")));
        cluster.join("n4", "host1:7000");
        cluster.pass(ELECTIONS);
        long index = haltAt(HALF);
        String slow = ClusterSteps.others(cluster, haltedLeader()).get(0);
        cluster.log(slow).rangeTime(Duration.ofMinutes(1));
        assertSkipped(skip(haltedLeader(), index));
        for (int i = 0; i < 1_000 && !cluster.applied(slow).isEmpty(); i++) {
            cluster.pass(SECOND);
        }
        assertThat(cluster.applied(slow)).as("it is back at its first state").isEmpty();

        cluster.network.isolate(slow);
        cluster.snapshots(slow).stickWhileLoading();
        String leader = cluster.leader();
        for (int i = 0; i < 3; i++) {
            Told.of(cluster.node(leader).propose("w" + i)).after(cluster).value();
            Told.of(cluster.node(leader).snapshot()).after(cluster).value();
        }
        cluster.network.heal();
        cluster.pass(ELECTIONS);
        assertThat(cluster.node(slow).status().firstIndex())
                .as("a leader's snapshot has come")
                .isGreaterThan(index);
        assertThat(cluster.node(slow).membership().members())
                .extracting(Member::id)
                .contains("n4");
    }

    private String haltedLeader() {
        return ALL.stream()
                .flatMap(id ->
                        Stream.ofNullable(cluster.node(id).status().leadership().leaderId()))
                .findFirst()
                .orElseThrow();
    }

    private static Standing.Builder following() {
        return Standing.newBuilder().setRole(Role.FOLLOWER.name());
    }

    private long acknowledgedByN1Alone() {
        Told.of(cluster.node("n1").propose("before")).after(cluster).value();
        long index = Told.of(cluster.node("n1").propose(HALF + " for n2 n3"))
                .after(cluster)
                .value()
                .index();
        cluster.pass(SECOND);
        return index;
    }

    private long haltAt(String poison) {
        long before = Told.of(cluster.node("n1").propose("before"))
                .after(cluster)
                .value()
                .index();
        Told.of(cluster.node("n1").propose(poison));
        cluster.pass(ELECTIONS);
        return before + 1;
    }

    private Told<Void> skip(String id, long index, String... absent) {
        Told<Void> told = Told.of(cluster.node(id).skip(index, Set.of(absent)));
        cluster.pass(SECOND.multipliedBy(3));
        return told;
    }

    private static void assertSkipped(Told<Void> skip) {
        assertThat(skip.failed() ? skip.error().toString() : "").isEmpty();
        assertThat(skip.done()).isTrue();
    }

    private void assertThatN1AloneTellsOf(long index) {
        ALL.forEach(id -> assertThat(cluster.applied(id)).as(id).containsExactly("before"));
        assertThat(cluster.node("n1").status().alarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.kind()).isEqualTo(Alarm.Kind.WRITE_UNDONE);
            assertThat(alarm.message()).contains("index " + index + ", which this member had applied");
        });
        assertThat(cluster.node("n2").status().alarms()).isEmpty();
        assertThat(cluster.node("n3").status().alarms()).isEmpty();
    }
}
