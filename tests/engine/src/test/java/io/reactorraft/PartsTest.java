package io.reactorraft;

import static io.reactorraft.VirtualCluster.Journal.HALF;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.VirtualCluster.Journal;
import io.reactorraft.VirtualCluster.Locks;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.proto.SnapshotMetadata;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Several state machines in one group: one log, one snapshot. */
class PartsTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    private static VirtualCluster withPart(long seed, int size) {
        VirtualCluster cluster =
                new VirtualCluster(seed, size).config(RaftConfig.defaults().withKeepEntries(1));
        cluster.network.askPeers();
        LongStream.rangeClosed(1, size).forEach(i -> cluster.part("n" + i, "locks", 1));
        cluster.started();
        cluster.pass(SECOND);
        return cluster;
    }

    private static RaftPart<Locks, String, Long> locks(VirtualCluster cluster, String id) {
        return cluster.node(id).part(Locks.class);
    }

    private static void write(VirtualCluster cluster, String id, String command) {
        Told.of(cluster.node(id).propose(command)).after(cluster).value();
    }

    private static void lock(VirtualCluster cluster, String id, String command) {
        Told.of(locks(cluster, id).propose(command)).after(cluster).value();
    }

    private static Journal part(VirtualCluster cluster, String id) {
        return cluster.part(id, "locks");
    }

    private static RaftNode<String, Long> restart(VirtualCluster cluster, String id) {
        Told.of(cluster.node(id).stop()).after(cluster);
        cluster.pass(Duration.ofSeconds(5));
        RaftNode<String, Long> node = cluster.start(id);
        cluster.pass(Duration.ofSeconds(5));
        return node;
    }

    private static void assertAll(VirtualCluster cluster, List<String> written, List<String> locked) {
        cluster.pass(SECOND);
        cluster.nodes.keySet().forEach(id -> {
            assertThat(cluster.applied(id)).as(id).isEqualTo(written);
            assertThat(part(cluster, id).commands).as(id).isEqualTo(locked);
        });
    }

    @Test
    void eachStateMachineAppliesItsOwnCommandsOnAllMembers() {
        VirtualCluster cluster = withPart(1, 3);
        ALL.forEach(id -> {
            write(cluster, id, "write " + id);
            lock(cluster, id, "lock " + id);
        });
        assertAll(cluster, List.of("write n1", "write n2", "write n3"), List.of("lock n1", "lock n2", "lock n3"));
        String follower = cluster.follower();
        assertThat(Told.of(locks(cluster, follower)
                                .proposeAll(Flux.just("a", "no", "b"))
                                .last())
                        .after(cluster)
                        .error())
                .isInstanceOf(RaftException.Rejected.class);
        for (Consistency consistency : List.of(Consistency.LINEARIZABLE, Consistency.STALE)) {
            assertThat(Told.of(locks(cluster, follower).read(consistency, state -> state.commands.size()))
                            .after(cluster)
                            .value())
                    .isEqualTo(4);
        }
    }

    @Test
    void aCommandOfASessionIsAppliedOnce() {
        VirtualCluster cluster = withPart(2, 3);
        for (String id : List.of(cluster.leader(), cluster.follower())) {
            Session<String, Long> session =
                    Told.of(locks(cluster, id).session()).after(cluster).value();
            Mono<Applied<Long>> command = session.propose("by " + id);
            Applied<Long> first = Told.of(command).after(cluster).value();
            assertThat(Told.of(command).after(cluster).value()).isEqualTo(first);
        }
        assertAll(cluster, List.of(), List.of("by " + cluster.leader(), "by " + cluster.follower()));
    }

    @Test
    void oneSnapshotHoldsAllStateMachinesAndSessions() {
        VirtualCluster cluster = withPart(3, 1);
        Told.of(locks(cluster, "n1").session()).after(cluster).value();
        for (String number : List.of("1", "2")) {
            write(cluster, "n1", "w" + number);
            lock(cluster, "n1", "l" + number);
            lock(cluster, "n1", "m" + number);
            if (number.equals("1")) {
                Told.of(cluster.node("n1").snapshot()).after(cluster).value();
            }
        }
        restart(cluster, "n1");
        assertAll(cluster, List.of("w1", "w2"), List.of("l1", "m1", "l2", "m2"));
        assertThat(part(cluster, "n1").versions).as("applied from the log").hasSize(2);
        assertThat(cluster.openSessions("n1")).isEqualTo(1);
    }

    /** So members go back to an earlier release until the group begins with the part. */
    @Test
    void aPartThatHasNotBegunDoesNotChangeTheSnapshot() {
        SnapshotMetadata without = new ReplicatedState(Machines.of(new Journal("n1")))
                .capture("default")
                .metadata();
        ReplicatedState state =
                new ReplicatedState(new Machines<>(new Journal("n1"), Map.of("locks", new Journal("n1"))));
        ReplicatedState.Captured captured = state.capture("default");
        assertThat(captured.metadata()).isEqualTo(without);
        assertThat(without.getGroup().toString()).doesNotContain("parts", "own_rules_version");
        assertThat(captured.content().collectList().block()).isEmpty();
    }

    @Test
    void aMemberThatComesLaterGetsAllByTheLeadersSnapshot() {
        VirtualCluster cluster = withPart(4, 1);
        for (int i = 0; i < 4; i++) {
            write(cluster, "n1", "w" + i);
            lock(cluster, "n1", "l" + i);
            Told.of(cluster.node("n1").snapshot()).after(cluster).value();
        }
        cluster.part("n9", "locks", 1);
        cluster.join("n9", "host1:7000");
        cluster.pass(Duration.ofSeconds(20));
        assertAll(cluster, List.of("w0", "w1", "w2", "w3"), List.of("l0", "l1", "l2", "l3"));
        assertThat(part(cluster, "n9").versions).as("applied from the log").hasSizeLessThan(4);
    }

    @Test
    void aRunningGroupBeginsWithAPartOnceAllMembersKnowIt() {
        VirtualCluster cluster = new VirtualCluster(5, 3);
        cluster.network.askPeers();
        cluster.started();
        cluster.pass(SECOND);
        write(cluster, cluster.leader(), "w1");
        ALL.forEach(id -> Told.of(cluster.node(id).snapshot()).after(cluster).value());
        for (String id : List.of("n1", "n2")) {
            cluster.part(id, "locks", 1);
            restart(cluster, id);
        }
        for (String id : List.of("n1", "n2")) {
            Told<Applied<Long>> early = Told.of(locks(cluster, id).propose("too early"));
            cluster.pass(SECOND);
            assertThat(early.done()).as("waits").isFalse();
            cluster.pass(Duration.ofSeconds(8));
            assertThat(early.error())
                    .isInstanceOf(RaftException.Overloaded.class)
                    .hasMessageContaining("does not have the part 'locks'")
                    .hasMessageContaining("cannot be reached: n3.");
        }
        write(cluster, cluster.leader(), "w2");
        Told<Applied<Long>> inTime = Told.of(locks(cluster, "n1").propose("l1"));
        cluster.part("n3", "locks", 1);
        restart(cluster, "n3");
        if (inTime.failed()) {
            lock(cluster, "n1", "l1");
        }
        assertAll(cluster, List.of("w1", "w2"), List.of("l1"));
    }

    @Test
    void eachPartHasAVersionOfItsOwn() {
        VirtualCluster cluster = withPart(6, 1);
        lock(cluster, "n1", "by the first");
        cluster.part("n1", "locks", 2);
        cluster.part("n1", "more", 3);
        restart(cluster, "n1");
        lock(cluster, "n1", "by the second");
        write(cluster, "n1", "w1");
        assertThat(part(cluster, "n1").versions).containsExactly(1, 2);
        assertThat(cluster.machine("n1").versions).containsExactly(1);
    }

    @Test
    void aVersionThatIsNotWantedLeavesTheWayBackOpen() {
        VirtualCluster cluster = knowingMoreThanItWants(14);
        assertThat(cluster.node("n1").status().parts()).containsExactly(new RaftStatus.Part("locks", 1, List.of()));
        Told.of(cluster.node("n3").snapshot()).after(cluster).value();
        cluster.part("n3", "locks", 1);
        restart(cluster, "n3");
        lock(cluster, "n3", "l2");
        assertAll(cluster, List.of(), List.of("l1", "l2"));

        cluster.partsWant(2);
        lock(cluster, "n1", "l3");
        cluster.pass(Duration.ofSeconds(5));
        assertThat(cluster.node("n1").status().parts()).containsExactly(new RaftStatus.Part("locks", 1, List.of("n3")));
    }

    @Test
    void aVersionRisesAsFarAsItIsWantedAndKnownAndNeverFalls() {
        VirtualCluster cluster = knowingMoreThanItWants(15);
        for (int wanted : List.of(2, 1, 9)) {
            cluster.partsWant(wanted);
            lock(cluster, "n1", "wants " + wanted);
            cluster.pass(SECOND);
            assertThat(cluster.node("n1").status().parts())
                    .containsExactly(new RaftStatus.Part("locks", wanted == 9 ? 3 : 2, List.of()));
        }
    }

    private static VirtualCluster knowingMoreThanItWants(long seed) {
        VirtualCluster cluster = new VirtualCluster(seed, 3);
        cluster.network.askPeers();
        cluster.partsWant(1);
        ALL.forEach(id -> cluster.part(id, "locks", 3));
        cluster.started();
        cluster.pass(SECOND);
        lock(cluster, "n1", "l1");
        cluster.pass(SECOND);
        return cluster;
    }

    @Test
    void aMemberThatLacksThePartAppliesNothingAndSaysWhy() {
        VirtualCluster cluster = withPart(7, 1);
        lock(cluster, "n1", "l1");
        write(cluster, "n1", "w1");
        cluster.part("n1", "locks", 0);
        RaftNode<String, Long> without = restart(cluster, "n1");
        assertThat(cluster.applied("n1")).isEmpty();
        assertThat(without.status().alarms())
                .singleElement()
                .satisfies(alarm -> assertThat(alarm.message())
                        .contains("has the part 'locks', and this member was built without it")
                        .doesNotContain("skip("));
        cluster.part("n1", "locks", 1);
        restart(cluster, "n1");
        assertAll(cluster, List.of("w1"), List.of("l1"));
        Told.of(cluster.node("n1").snapshot()).after(cluster).value();
        cluster.part("n1", "locks", 0);
        assertThat(Told.of(restart(cluster, "n1").closed()).error())
                .hasMessageContaining("has the part 'locks', and this member was built without it");
    }

    /** With a snapshot from before the part, from behind its first command, or none at all. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aFailureOfOneStateMachineHaltsAllAndASkipRestoresAll(int snapshot) {
        VirtualCluster cluster = new VirtualCluster(8, 3);
        cluster.network.askPeers();
        cluster.started();
        cluster.pass(SECOND);
        write(cluster, "n1", "w1");
        if (snapshot == 1) {
            ALL.forEach(
                    id -> Told.of(cluster.node(id).snapshot()).after(cluster).value());
        }
        ALL.forEach(id -> {
            cluster.part(id, "locks", 1);
            restart(cluster, id);
        });
        lock(cluster, "n1", "l1");
        if (snapshot == 2) {
            ALL.forEach(
                    id -> Told.of(cluster.node(id).snapshot()).after(cluster).value());
        }
        lock(cluster, "n1", "l2");
        write(cluster, "n1", "w2");
        Told.of(locks(cluster, "n1").propose(HALF));
        cluster.pass(Duration.ofSeconds(5));
        assertThat(Told.of(cluster.node("n1").propose("w3")).after(cluster).error())
                .isInstanceOf(RaftException.Stopped.class)
                .hasMessageContaining("a command for the part 'locks'");
        long at = cluster.node("n1").status().appliedIndex() + 1;
        Told<Void> skipped = Told.of(cluster.node("n1").skip(at));
        cluster.pass(Duration.ofSeconds(5));
        assertThat(skipped.done() && !skipped.failed()).isTrue();
        write(cluster, "n1", "w3");
        lock(cluster, "n1", "l3");
        assertAll(cluster, List.of("w1", "w2", "w3"), List.of("l1", "l2", "l3"));
    }

    @Test
    void allStateMachinesAreToldThatTheGroupBeginsAnew() {
        VirtualCluster cluster = withPart(9, 3);
        lock(cluster, "n1", "l1");
        cluster.pass(SECOND);
        ALL.forEach(id -> Told.of(cluster.node(id).stop()).after(cluster));
        cluster.force("n1", "n1", cluster.log("n1").lastIndex());
        cluster.nodes.clear();
        cluster.start("n1");
        cluster.pass(Duration.ofSeconds(5));
        assertThat(part(cluster, "n1").begunAnew).containsExactly(1);
        assertThat(cluster.machine("n1").begunAnew).containsExactly(1);
    }

    @Test
    void allStateMachinesAreToldThatTheTimeIsSetBack() {
        VirtualCluster cluster = withPart(10, 3);
        ALL.forEach(id -> cluster.clock(id, Duration.ofHours(1)));
        lock(cluster, "n1", "l1");
        ALL.forEach(id -> cluster.clock(id, Duration.ZERO));
        cluster.pass(Duration.ofMinutes(2));
        lock(cluster, "n1", "l2");
        cluster.pass(SECOND);
        assertThat(part(cluster, "n2").setBackTo).hasSize(1).isEqualTo(cluster.machine("n2").setBackTo);
    }

    /** Restored from a backup of all state machines, or of the application's alone. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aGroupMayBeFoundedWithTheStateOfItsParts(boolean hasPart) {
        VirtualCluster cluster = new VirtualCluster(12, 3);
        cluster.network.askPeers();
        ALL.forEach(id -> {
            RaftNodeBuilder<String, Long> builder = RaftNode.builder(id, new Journal(id))
                    .part("locks", new Locks(id))
                    .dataDir(Path.of("simulated", id))
                    .clusterId("simulated")
                    .members(ALL.stream().map(cluster::member).toList())
                    .logStore(cluster.log(id))
                    .snapshotStore(cluster.snapshots(id));
            Flux<ByteBuffer> own = Flux.just("w1").map(Codec.utf8()::encode);
            Flux<ByteBuffer> part = Flux.just("l1", "l2").map(Codec.utf8()::encode);
            assertThatThrownBy(() -> builder.found(own, Map.of("other", part)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("has no part 'other'");
            Told.of(builder.found(own, hasPart ? Map.of("locks", part) : Map.of()))
                    .after(cluster);
            cluster.part(id, "locks", 2);
        });
        cluster.started();
        cluster.pass(SECOND);
        lock(cluster, "n2", "l3");
        write(cluster, "n2", "w2");
        assertAll(cluster, List.of("w1", "w2"), hasPart ? List.of("l1", "l2", "l3") : List.of("l3"));
        ALL.forEach(id -> assertThat(part(cluster, id).begunAnew).isEqualTo(hasPart ? List.of(2) : List.of()));
    }

    @Test
    void aStoppingNodeDoesTheLastWorkOfItsPartsFirst() {
        VirtualCluster cluster = withPart(13, 3);
        RaftPart<Locks, String, Long> locks = locks(cluster, "n1");
        locks.beforeStop(() -> locks.propose("released"));
        locks.beforeStop(() -> Mono.error(new IllegalStateException("no matter")));
        locks.beforeStop(Mono::never);
        Told<Void> stopped = Told.of(cluster.node("n1").stop());
        Told<Void> again = Told.of(cluster.node("n1").stop());
        cluster.pass(RaftConfig.defaults().stopGrace());
        assertThat(stopped.done() && again.done()).isTrue();
        assertThat(part(cluster, "n2").commands).containsExactly("released");
    }

    @Test
    void aPartIsFoundByItsType() {
        VirtualCluster cluster = withPart(11, 1);
        assertThatThrownBy(() -> cluster.node("n1").part(Other.class))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("no part of the type")
                .hasMessageContaining("RaftNodeBuilder.part");
        cluster.part("n1", "more", 1);
        restart(cluster, "n1");
        assertThatThrownBy(() -> cluster.node("n1").part(Journal.class))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("[locks, more]");
    }

    private static final class Other extends Journal {
        Other() {
            super("other");
        }
    }

    @Test
    void aGroupHasSoManyPartsAndNoTwoOfOneName() {
        RaftNodeBuilder<Void, Void> builder = RaftNode.builder("n1").part("0", new Journal("0"));
        assertThatThrownBy(() -> builder.part("0", new Journal("0"))).hasMessageContaining("two parts of the name '0'");
        Journal shared = new Journal("0");
        assertThatThrownBy(() -> RaftNode.builder("n1", shared).part("locks", shared))
                .hasMessageContaining("object of its own");
        assertThatThrownBy(() -> builder.part(" ", new Journal("0"))).hasMessageContaining("1 to 255 characters");
        for (int i = 1; i < RaftNodeBuilder.MAX_PARTS; i++) {
            builder.part("" + i, new Journal("n1"));
        }
        assertThatThrownBy(() -> builder.part("more", new Journal("0"))).hasMessageContaining("at most 100 parts");
    }
}
