package io.reactorraft.internal.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.reactorraft.Applied;
import io.reactorraft.Codec;
import io.reactorraft.Member;
import io.reactorraft.MemoryLog;
import io.reactorraft.RaftNode;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.internal.directory.Genesis;
import io.reactorraft.proto.HardState;
import io.reactorraft.spi.StartRefusedException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** A group that begins with a state, for instance of a backup. */
class BootstrapFromBackupTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    @Test
    void allFoundersBeginWithTheRestoredStateAndGoOnFromThere() {
        VirtualCluster cluster = restored(ALL).started();
        cluster.pass(SECOND);
        ALL.forEach(id -> assertThat(cluster.applied(id)).as(id).containsExactly("one", "two"));
        assertThat(Told.of(cluster.node("n2").propose("three"))
                        .after(cluster)
                        .value()
                        .result())
                .isEqualTo(3);
        assertThat(cluster.node("n1").membership().members())
                .extracting(Member::id)
                .containsExactly("n1", "n2", "n3");
        cluster.pass(SECOND);

        cluster.join("n4", "host1:7000");
        cluster.pass(SECOND.multipliedBy(5));
        assertThat(cluster.applied("n4")).as("the state comes first").containsExactly("one", "two", "three");
        ALL.forEach(id -> assertThat(cluster.machine(id).begunAnew).as(id).containsExactly(1));
        assertThat(cluster.machine("n4").begunAnew)
                .as("the state that it got was told before")
                .isEmpty();
    }

    @Test
    void stateMachinesAreToldThatTheStateIsAnOldOneByTheRulesThatAllOfThemKnow() {
        VirtualCluster cluster = restored(ALL);
        cluster.upgrade("n1", 3);
        cluster.upgrade("n2", 2);
        cluster.upgrade("n3", 3);
        cluster.started();
        cluster.pass(SECOND);
        ALL.forEach(id -> assertThat(cluster.machine(id).begunAnew).as(id).containsExactly(2));
    }

    @Test
    void aNewGroupHasNothingToTell() {
        VirtualCluster cluster = new VirtualCluster(92, 3).started();
        cluster.pass(SECOND);
        ALL.forEach(id -> assertThat(cluster.machine(id).begunAnew).as(id).isEmpty());
    }

    /** Else some could go on with one state, and the others with another. */
    @Test
    void nobodyBeginsBeforeAllHaveAnswered() {
        VirtualCluster cluster = restored(ALL);
        List.of("n1", "n2").forEach(cluster::start);
        cluster.pass(SECOND.multipliedBy(20));
        assertWaits(cluster, "n1", "It waits for n3 (");
        cluster.start("n3");
        cluster.leader();
        cluster.pass(SECOND);
        assertThat(write(cluster)).isEqualTo(3);
        ALL.forEach(id -> assertThat(cluster.node(id).membership().dataId("n3"))
                .as("the first entry names each disk")
                .isNotEmpty());
    }

    @Test
    void directoriesOfDifferentBackupsDoNotBecomeOneGroup() {
        VirtualCluster cluster = restored(List.of("n1", "n2"));
        found(cluster, "n3", "another state").value(cluster);
        ALL.forEach(cluster::start);
        cluster.pass(SECOND.multipliedBy(20));
        ALL.forEach(id -> assertWaits(cluster, id, "which was restored from another backup"));

        cluster.kill("n3");
        cluster.log("n3").wipe();
        found(cluster, "n3").value(cluster);
        cluster.start("n3");
        cluster.leader();
        assertThat(write(cluster)).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplacedMemberMustNotBeginWithAnotherBackup(boolean haveOwnSnapshots) {
        VirtualCluster cluster = restored(ALL).started();
        write(cluster);
        ALL.stream()
                .filter(any -> haveOwnSnapshots)
                .forEach(id ->
                        Told.of(cluster.node(id).snapshot()).after(cluster).value());
        cluster.kill("n3");
        cluster.pass(SECOND.multipliedBy(5));
        Told.of(cluster.node(cluster.leader()).membership().replace("n3"));
        cluster.pass(SECOND.multipliedBy(5));
        cluster.log("n3").wipe();
        found(cluster, "n3", "another state").value(cluster);

        cluster.start("n3");
        cluster.pass(SECOND.multipliedBy(5));

        assertThat(cluster.machine("n3").failure())
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("may have begun with another backup");
    }

    @Test
    void aFounderThatWasNotRestoredIsWaitedForOrGivenUpAndAddedLater() {
        VirtualCluster cluster = restored(List.of("n1", "n2"));
        ALL.forEach(cluster::start);
        cluster.pass(SECOND.multipliedBy(20));
        assertWaits(cluster, "n1", "n3, whose directory is empty, while this one was restored from a backup");
        assertThat(cluster.node("n3").status().alarms().toString())
                .contains("n1, whose directory was restored from a backup, while this one is empty");

        ALL.forEach(cluster::kill);
        cluster.foundWithout("n3");
        List.of("n1", "n2").forEach(cluster::start);
        String leader = cluster.leader();
        Told<List<Member>> added = Told.of(cluster.node(leader).membership().add(cluster.member("n3")));
        cluster.start("n3");
        cluster.pass(SECOND.multipliedBy(5));
        assertThat(added.value()).hasSize(3);
        assertThat(cluster.applied("n3")).containsExactly("one", "two");
    }

    /** Its state may be another one. */
    @Test
    void aFounderThatTheGroupWasFoundedWithoutEndsAndKeepsItsDirectory() {
        VirtualCluster cluster = restored(ALL);
        cluster.foundWithout("n3");
        List.of("n1", "n2").forEach(cluster::start);
        cluster.leader();
        cluster.start("n3");
        cluster.pass(SECOND.multipliedBy(5));
        assertThat(cluster.machine("n3").failure())
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("its data directory is not to be used again")
                .hasMessageContaining("Membership.add(Member.voter(\"n3\", \"host3:7000\"))");
        assertThat(cluster.log("n3").lastIndex()).isEqualTo(BootstrapFromBackup.INDEX);
    }

    /** No handshake refuses a node of which the group has never heard, so the node finds out by itself. */
    @Test
    void aNodeThatWasNotOnTheListOfTheFoundersEndsAndKeepsItsDirectory() {
        VirtualCluster cluster = new VirtualCluster(1, 2);
        List.of("n1", "n2").forEach(id -> found(cluster, id).value(cluster));
        cluster.started();
        cluster.giveDisk("n3", new MemoryLog(cluster.time, "n3"));
        found(cluster, "n3").value(cluster);
        cluster.list("n1", "n2", "n3");
        cluster.start("n3");
        cluster.pass(SECOND.multipliedBy(5));
        assertThat(cluster.machine("n3").failure())
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("was bootstrapped without this directory")
                .hasMessageContaining("Membership.add(Member.voter(\"n3\", \"host3:7000\"))");
        assertThat(cluster.log("n3").lastIndex()).isEqualTo(BootstrapFromBackup.INDEX);
    }

    /** Nobody can tell whether it lacks something that it had acknowledged. */
    @Test
    void aFounderThatIsRestoredAgainLaterEnds() {
        VirtualCluster cluster = restored(ALL).started();
        cluster.pass(SECOND);
        cluster.kill("n3");
        cluster.log("n3").wipe();
        found(cluster, "n3").value(cluster);
        cluster.start("n3");
        cluster.pass(SECOND.multipliedBy(5));
        assertThat(cluster.machine("n3").failure())
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("knows 'n3' by another data directory");
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(strings = {"n1", "n2", "n3"})
    void aFounderThatIsKilledDuringTheBootstrapComesBack(String victim) {
        for (int millis = 1; millis < 260; millis += 23) {
            VirtualCluster cluster = restored(ALL);
            ALL.forEach(cluster::start);
            cluster.pass(Duration.ofMillis(millis));
            cluster.kill(victim);
            cluster.pass(SECOND.multipliedBy(2));
            cluster.start(victim);
            cluster.pass(SECOND.multipliedBy(5));
            assertThat(write(cluster)).as("after %d ms", millis).isEqualTo(3);
            assertThat(cluster.applied(victim)).as("after %d ms", millis).hasSize(3);
        }
    }

    /** Commit 20b1e42 had two of them elect a leader, without the third. */
    @Test
    void foundersThatHaveVotedBeforeGoOnWithoutTheRest() {
        VirtualCluster cluster = restored(ALL);
        List.of("n1", "n2").forEach(id -> {
            HardState voted = HardState.newBuilder()
                    .setTerm(Genesis.TERM + 1)
                    .setVote("n1")
                    .setCommit(BootstrapFromBackup.INDEX)
                    .build();
            cluster.log(id).append("default", voted, List.of()).subscribe();
        });
        cluster.pass(SECOND);
        List.of("n1", "n2").forEach(cluster::start);
        cluster.leader();
        assertThat(write(cluster)).isEqualTo(3);
        cluster.start("n3");
        cluster.pass(SECOND.multipliedBy(5));
        assertThat(cluster.applied("n3")).hasSize(3);
    }

    private static void assertWaits(VirtualCluster cluster, String id, String why) {
        assertThat(cluster.node(id).status().alarms().toString()).as(id).contains(why);
        assertThat(cluster.log(id).lastIndex()).as(id).isEqualTo(BootstrapFromBackup.INDEX);
    }

    private static long write(VirtualCluster cluster) {
        return Told.of(cluster.node(cluster.leader()).propose("three"))
                .after(cluster)
                .value()
                .result();
    }

    @Test
    void aDirectoryThatIsInUseIsLeftAsItIs() {
        VirtualCluster cluster = new VirtualCluster(2, 1).started();
        Told<Applied<Long>> written =
                Told.of(cluster.node("n1").propose("kept")).after(cluster);
        assertThat(written.value().result()).isEqualTo(1);
        Told<Void> stopped = Told.of(cluster.node("n1").stop());
        cluster.pass(SECOND.multipliedBy(3));
        assertThat(stopped.done()).isTrue();
        assertThat(found(cluster, "n1").told.error())
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("holds a log already");
        cluster.start("n1");
        cluster.leader();
        assertThat(cluster.applied("n1")).containsExactly("kept");
    }

    @Test
    void aNodeThatIsNoFounderCannotBootstrapFromAState() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RaftNode.builder("n9", new VirtualCluster.Journal("n9"))
                        .dataDir(Path.of("nowhere"))
                        .members("n1=host1:7000")
                        .join("host1:7000")
                        .address("host9:7000")
                        .found(Flux.empty()))
                .withMessageContaining("'n9' is not among members");
    }

    private record Founded(Told<Void> told) {
        void value(VirtualCluster cluster) {
            cluster.pass(SECOND);
            if (told.failed()) {
                throw new AssertionError(told.error());
            }
            assertThat(told.done()).isTrue();
        }
    }

    /** These members begin with one state. */
    private static VirtualCluster restored(List<String> ids) {
        VirtualCluster cluster = new VirtualCluster(1, 3);
        ids.forEach(id -> found(cluster, id).value(cluster));
        return cluster;
    }

    private static Founded found(VirtualCluster cluster, String id) {
        return found(cluster, id, "one", "two");
    }

    private static Founded found(VirtualCluster cluster, String id, String... commands) {
        Flux<ByteBuffer> state = Flux.just(commands).map(Codec.utf8()::encode);
        int size = cluster.logs.size();
        Told<Void> told = Told.of(RaftNode.builder(id, new VirtualCluster.Journal(id))
                .dataDir(Path.of("simulated", id))
                .clusterId("simulated")
                .members(java.util.stream.IntStream.rangeClosed(1, size)
                        .mapToObj(i -> cluster.member("n" + i))
                        .toList())
                .logStore(cluster.log(id))
                .snapshotStore(cluster.snapshots(id))
                .found(state));
        cluster.pass(SECOND);
        return new Founded(told);
    }
}
