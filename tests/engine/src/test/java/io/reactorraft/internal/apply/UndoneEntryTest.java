package io.reactorraft.internal.apply;

import static io.reactorraft.ClusterSteps.skipWhereHalted;
import static io.reactorraft.VirtualCluster.Journal.HALF;
import static io.reactorraft.VirtualCluster.Journal.WITHOUT_RESULT;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.Applied;
import io.reactorraft.ClusterSteps;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftException;
import io.reactorraft.Session;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import io.reactorraft.harness.Campaigns;
import io.reactorraft.proto.Entry;
import io.reactorraft.proto.HardState;
import io.reactorraft.proto.Payload;
import io.reactorraft.spi.LogStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** An entry that every replica passes over has no effect at all, though the state machine had changed something when it failed. */
class UndoneEntryTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final List<String> ALL = List.of("n1", "n2", "n3");

    private final VirtualCluster cluster = new VirtualCluster(81, 3).started();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUndoneEntryLeavesNothingBehindWithOrWithoutASnapshot(boolean hasSnapshot) {
        propose("before");
        if (hasSnapshot) {
            ALL.forEach(
                    id -> Told.of(cluster.node(id).snapshot()).after(cluster).value());
            propose("since");
        }
        skipPoison(HALF);
        propose("after");
        List<String> expected = hasSnapshot ? List.of("before", "since", "after") : List.of("before", "after");
        assertThatAllApplied(expected);
        ALL.forEach(id -> assertThat(cluster.snapshots(id).saved()).isPositive());
    }

    @Test
    void anUndoneEntryLeavesNothingBehindAfterARestart() {
        propose("before");
        ALL.forEach(id -> cluster.snapshots(id).savesAfter(Mono.never())); // nothing but the log is left of it
        skipPoison(HALF);
        propose("after");
        ALL.forEach(id -> {
            cluster.kill(id);
            cluster.start(id);
        });
        cluster.pass(Duration.ofSeconds(10));
        assertThatAllApplied(List.of("before", "after"));
    }

    @Test
    void aSkipNeedsNoCaptureAfterTheStart() {
        ALL.forEach(id -> cluster.machine(id).failToCapture(new AssertionError("broken")));
        propose("before");
        skipPoison(HALF);
        ALL.forEach(id -> assertThat(cluster.applied(id)).containsExactly("before"));
    }

    /** A voter that forgot it would vote while another leader still answers reads without asking it. */
    @Test
    void theDecisionForLeasesHoldsWhileItIsAppliedAgain() {
        Told.of(cluster.node(cluster.leader()).setLeaseReads(true)).after(cluster);
        propose("before");
        ALL.forEach(id -> cluster.log(id).rangeTime(Duration.ofSeconds(1)));
        ALL.forEach(id -> cluster.log(id).forgetEntries(true));
        Told.of(cluster.node(cluster.leader()).propose(HALF));
        for (int i = 0; i < 300; i++) {
            cluster.pass(Duration.ofMillis(100));
            skipWhereHalted(cluster);
            assertThat(ALL).allMatch(id -> cluster.node(id).hasLeaseReads());
        }
        assertThatAllApplied(List.of("before"));
    }

    @Test
    void severalEntriesAreUndoneOneAfterTheOther() {
        propose("before");
        skipPoison(HALF);
        propose("between");
        skipPoison(HALF);
        propose("after");
        assertThatAllApplied(List.of("before", "between", "after"));
    }

    /** Two ran out of memory, for instance, and the third is away when they are told to go on. */
    @Test
    void aMemberThatHadAppliedItFollowsTheOthers() {
        propose("before");
        Told.of(cluster.node(cluster.leader()).propose(HALF + " for n1 n2"));
        cluster.pass(SECOND);
        long index = ALL.stream()
                .flatMap(id -> cluster.node(id).status().alarms().stream())
                .mapToLong(ClusterSteps::haltedAt)
                .findFirst()
                .orElseThrow();
        assertThat(Told.of(cluster.node("n3").skip(index)).after(cluster).error())
                .isInstanceOf(RaftException.Rejected.class);
        cluster.network.isolate("n3");
        cluster.pass(Duration.ofSeconds(10));
        Told<Void> skipped = Told.of(cluster.node("n1").skip(index, Set.of("n3")));
        cluster.pass(Duration.ofSeconds(3));
        assertThat(skipped.done() && !skipped.failed()).isTrue();
        assertThat(cluster.applied("n3")).hasSize(2);
        cluster.network.heal();
        cluster.pass(Duration.ofSeconds(10));
        propose("after");
        cluster.pass(SECOND);
        ALL.forEach(id -> assertThat(cluster.applied(id)).as(id).containsExactly("before", "after"));
    }

    @Test
    void aCommandWhoseResultCannotBeEncodedIsAppliedOnce() {
        cluster.pass(SECOND);
        for (String id : List.of(cluster.leader(), cluster.follower())) {
            Session<String, Long> session =
                    Told.of(cluster.node(id).session()).after(cluster).value();
            Mono<Applied<Long>> command = session.propose(WITHOUT_RESULT);
            Told.of(command).after(cluster);
            Told<Applied<Long>> again = Told.of(command).after(cluster);
            if (id.equals(cluster.leader())) { // an ordinary codec's result need not travel there
                assertThat(again.value().index()).isPositive();
            } else {
                assertThat(again.error()).hasMessageContaining("the command was applied at index");
            }
        }
        assertThatAllApplied(List.of(WITHOUT_RESULT, WITHOUT_RESULT));
    }

    /** Releases up to 0.7 could write such an entry, and their replicas continued with the changed state. */
    @Test
    void aSkipInAnOldLogKeepsWhatTheCommandHadChanged() {
        propose("before");
        Told.of(cluster.node(cluster.leader()).propose(HALF));
        cluster.pass(SECOND);
        long poison = cluster.node("n1").status().appliedIndex() + 1;
        appendToAllLogs(Payload.newBuilder().setKind(Payload.Kind.SKIP).setSkippedIndex(poison));
        propose("after");
        assertThatAllApplied(List.of("before", HALF, "after"));
    }

    private void appendToAllLogs(Payload.Builder payload) {
        ALL.forEach(cluster::kill);
        for (String id : ALL) {
            LogStore log = cluster.log(id);
            HardState state = log.hardState("default");
            Entry entry = Entry.newBuilder()
                    .setTerm(state.getTerm())
                    .setIndex(log.view("default").lastIndex() + 1)
                    .setData(payload.build().toByteString())
                    .build();
            log.append("default", state, List.of(entry)).subscribe();
        }
        cluster.pass(SECOND);
        ALL.forEach(cluster::start);
        cluster.pass(SECOND.multipliedBy(10));
    }

    /** Poison for all or for one, with snapshots, restarts and members that are away in between. */
    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("slow")
    void replicasAgreeWhateverHappensMeanwhile(long seed) {
        Random random = new Random(seed);
        VirtualCluster torn = new VirtualCluster(seed, 3)
                .config(RaftConfig.defaults().withKeepEntries(2).withSnapshotPause(Duration.ofMillis(100)));
        torn.network.askPeers();
        torn.started();
        for (int step = 0; step < 40; step++) {
            String id = ALL.get(random.nextInt(3));
            switch (random.nextInt(9)) {
                case 0 -> Told.of(torn.node(id).propose(HALF));
                case 1 -> Told.of(torn.node(id).propose(HALF + " for n1"));
                case 2 -> Told.of(torn.node(id).snapshot());
                case 3 -> {
                    torn.kill(id);
                    torn.start(id);
                }
                case 4 -> torn.network.isolate(id);
                case 5 -> torn.network.heal();
                default -> Told.of(torn.node(id).propose("w" + step));
            }
            torn.pass(Duration.ofMillis(random.nextInt(400)));
            skipWhereHalted(torn, "n1", "n2", "n3");
        }
        torn.network.heal();
        for (int i = 0; i < 10 || (i < 100 && haveAllHalted(torn)); i++) {
            torn.pass(Duration.ofSeconds(10));
            skipWhereHalted(torn);
            if (i % 10 == 9) {
                restartHaltedLeader(torn);
            }
        }
        List<List<String>> applied = ALL.stream()
                .filter(id -> !hasHalted(torn, id))
                .map(torn::applied)
                .toList();
        assertThat(applied).as("seed %d: those that have not halted", seed).isNotEmpty();
        assertThat(applied)
                .as("seed %d", seed)
                .containsOnly(applied.get(0))
                .allSatisfy(each -> assertThat(each).doesNotContain(HALF));
    }

    static LongStream seeds() {
        return LongStream.concat(
                LongStream.rangeClosed(1, Campaigns.share(40, 10)), LongStream.of(1039, 1042, 1059, 1185, 1410));
    }

    @Tag("campaign")
    @ParameterizedTest
    @MethodSource("manySeeds")
    void replicasAgreeOnManySeeds(long seed) {
        replicasAgreeWhateverHappensMeanwhile(seed);
    }

    static LongStream manySeeds() {
        return LongStream.rangeClosed(1_150, 1_150 + Campaigns.share(150, 0));
    }

    /** Nobody may be told to skip the entry by which the others have undone one: this member would go on with what they took back. */
    @Test
    void aMemberThatCannotFollowStaysHaltedAndSaysThatItIsToBeReplaced() {
        propose("before");
        Told.of(cluster.node(cluster.leader()).propose(HALF + " for n1 n2"));
        cluster.pass(SECOND);
        Told.of(cluster.node("n3").snapshot()).after(cluster).value(); // there is no way back behind it
        cluster.network.isolate("n3");
        cluster.pass(Duration.ofSeconds(10));
        for (int i = 0; i < 10; i++) {
            skipWhereHalted(cluster, "n3");
            cluster.pass(SECOND);
        }
        cluster.network.heal();
        for (int i = 0; i < 10; i++) {
            cluster.pass(SECOND);
            skipWhereHalted(cluster);
        }
        assertThat(cluster.node("n3").status().alarms())
                .anySatisfy(alarm -> assertThat(alarm.message())
                        .contains("the state of this member differs, replace it")
                        .doesNotContain("skip("));
        propose("after");
        cluster.pass(SECOND);
        for (String id : List.of("n1", "n2")) {
            assertThat(cluster.applied(id)).as(id).containsExactly("before", "after");
        }
    }

    private static boolean haveAllHalted(VirtualCluster cluster) {
        return ALL.stream().allMatch(id -> hasHalted(cluster, id));
    }

    private static boolean hasHalted(VirtualCluster cluster, String id) {
        return cluster.node(id).status().alarms().stream().anyMatch(alarm -> alarm.kind() == Alarm.Kind.APPLIER_HALTED);
    }

    /** So says the refusal to skip an entry, if the leader has halted at another one. */
    private static void restartHaltedLeader(VirtualCluster cluster) {
        ALL.stream()
                .flatMap(id ->
                        Stream.ofNullable(cluster.node(id).status().leadership().leaderId()))
                .findFirst()
                .filter(id -> hasHalted(cluster, id))
                .ifPresent(id -> {
                    cluster.kill(id);
                    cluster.start(id);
                });
    }

    private void propose(String command) {
        Told.of(cluster.node(cluster.leader()).propose(command)).after(cluster).value();
    }

    private void skipPoison(String command) {
        String leader = cluster.leader();
        Told.of(cluster.node(leader).propose(command));
        cluster.pass(Duration.ofSeconds(5));
        long index = cluster.node(leader).status().alarms().stream()
                .filter(alarm -> alarm.kind() == Alarm.Kind.APPLIER_HALTED)
                .mapToLong(ClusterSteps::haltedAt)
                .findFirst()
                .orElseThrow();
        Told<Void> skipped = Told.of(cluster.node(leader).skip(index));
        cluster.pass(Duration.ofSeconds(3));
        assertThat(skipped.done() && !skipped.failed()).isTrue();
    }

    private void assertThatAllApplied(List<String> expected) {
        cluster.pass(SECOND);
        List<List<String>> applied = new ArrayList<>();
        Stream.of("n1", "n2", "n3").forEach(id -> {
            assertThat(cluster.node(id).status().alarms()).as(id).isEmpty();
            applied.add(cluster.applied(id));
        });
        assertThat(applied).containsOnly(expected);
    }
}
