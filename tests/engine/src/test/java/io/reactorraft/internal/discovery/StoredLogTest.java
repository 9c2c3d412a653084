package io.reactorraft.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.reactorraft.Alarm;
import io.reactorraft.Consistency;
import io.reactorraft.GroupBegan;
import io.reactorraft.RaftException;
import io.reactorraft.internal.discovery.Deployment.Pod;
import io.reactorraft.proto.LogRow;
import io.reactorraft.spi.GroupStore;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** A group in a store commits a write only once the store has it, and the next group replays it. */
class StoredLogTest {
    private static final String MEBIBYTE = "x".repeat(1 << 20);

    private final Deployment pods = new Deployment();
    private final SwitchedStore store = new SwitchedStore(new InMemoryGroupStore());

    @BeforeEach
    void useTheStore() {
        pods.store = store;
    }

    private void pass(int seconds) {
        pods.pass(Duration.ofSeconds(seconds));
    }

    private long write(Pod pod, String word) {
        long index = pods.await(pod.node.propose(word)).index();
        pods.pass(Duration.ofMillis(50));
        return index;
    }

    private List<String> wordsAfterACrash() {
        pods.pods.forEach(Pod::kill);
        return pods.bootstrap(1).get(0).state.words;
    }

    private void failWritesOf(String pattern) {
        store.aroundWrite =
                (name, write) -> name.matches(pattern) ? Mono.error(new IllegalStateException("disk full")) : write;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aWriteOutlastsACrashOfAllRightAfterItsAnswer(int count) {
        List<Pod> all = pods.bootstrap(count);
        pods.await(all.get(count - 1).node.propose("kept").doOnNext(applied -> all.forEach(Pod::kill)));

        Pod next = pods.bootstrap(1).get(0);

        assertThat(next.state.words).containsExactly("kept");
        assertThat(next.groups).extracting(GroupBegan::origin).containsExactly(GroupBegan.Origin.SAVED);
    }

    @Test
    void nobodySeesAWriteBeforeTheStoreHasIt() {
        List<Pod> all = pods.bootstrap(3);
        failWritesOf("state-log-.*");

        CompletableFuture<?> write = all.get(1).node.propose("late").toFuture();
        pass(4);

        assertThat(write).isNotDone();
        assertThat(all).allMatch(pod -> pod.state.words.isEmpty());
        assertThat(pods.await(all.get(2).node.read(Consistency.LINEARIZABLE, () -> true)))
                .isTrue();
        assertThat(all).allMatch(pod -> pod.alarm(Alarm.Kind.STATE_NOT_SAVED).contains("disk full"));

        failWritesOf("");
        pass(3);

        assertThat(write).isCompleted();
        assertThat(all)
                .allMatch(pod -> pod.state.words.equals(List.of("late"))
                        && pod.node.status().alarms().isEmpty());
    }

    /** The first instance leads, and loses the store while a write waits. The others have their own connection. */
    private List<Pod> groupWhoseLeaderLacksTheStore(int count) {
        Pod leader = pods.bootstrap(1).get(0);
        pods.store = store.records;
        IntStream.range(1, count).forEach(each -> pods.start());
        pods.awaitGroup(pods.pods);
        write(leader, "kept");
        store.isAway = true;
        leader.node.propose("waits").onErrorComplete().subscribe();
        return pods.pods.subList(1, count);
    }

    @Test
    void aLeaderWithoutTheStoreHandsOverToAVoterAlthoughLearnersAskToo() {
        pods.maxVoters = 3;
        List<Pod> others = groupWhoseLeaderLacksTheStore(9);

        pass(7);

        assertThat(others).anyMatch(Pod::leads).allMatch(pod -> pod.groups.size() == 1);
    }

    @Test
    void aLearnerBeginsTheNextGroupIfItAloneReachesTheStore() {
        pods.maxVoters = 1;
        Pod learner = groupWhoseLeaderLacksTheStore(2).get(0);

        pass(30);

        assertThat(learner.leads()).isTrue();
        assertThat(learner.state.words).containsExactly("kept");
    }

    @Test
    @Tag("slow")
    void aLearnerOfSeveralVotersStaysWhileTheStoreTakesNoWrites() {
        pods.maxVoters = 3;
        List<Pod> all = pods.bootstrap(4);
        List<String> ids = all.stream().map(pod -> pod.node.id()).toList();

        failWritesOf(".*");
        pass(60);

        assertThat(all).extracting(pod -> pod.node.id()).isEqualTo(ids);
    }

    @Test
    void aNewLeaderGetsTheTimeToStoreAWaitingWriteInASlowStore() {
        List<Pod> all = pods.bootstrap(3);
        Pod first = pods.leader();
        List<Pod> others = all.stream().filter(pod -> !pod.equals(first)).toList();
        store.aroundWrite = (name, write) -> Mono.never();
        first.node.propose("waits").onErrorComplete().subscribe();
        pods.pass(Duration.ofMillis(100));
        first.kill();
        store.aroundWrite = (name, write) -> write.delaySubscription(Duration.ofMillis(2_800), pods.time);

        pass(15);

        assertThat(others).anyMatch(Pod::leads);
        assertThat(pods.leader().node.status().leadership().term())
                .isEqualTo(first.groups.get(0).firstTerm() + 2);
        assertThat(pods.leader().state.words).containsExactly("waits");
    }

    @Test
    void aLeaderDoesNotContinueALogThatEndsWithAnotherEntry() throws InvalidProtocolBufferException {
        Pod pod = pods.bootstrap(1).get(0);
        write(pod, "kept");
        pass(4);
        String last = store.dump("state-log-").lastKey();
        LogRow row = LogRow.parseFrom(
                store.dump("state-log-").lastEntry().getValue().value().position(8));
        LogRow other =
                row.toBuilder().setLastChecksum(row.getLastChecksum() + 2).build();
        store.put(last, new GroupStore.Versioned(1, SwitchedStore.seal(last, 1, other.toByteArray())));
        failWritesOf("state-log-.*"); // after a failure, the leader reads the end of the log again
        pod.node.propose("refused").onErrorComplete().subscribe();
        pass(1);
        failWritesOf("");

        pods.until(() -> pod.groups.size() == 2);

        assertThat(pod.state.words).containsExactly("kept");
    }

    @Test
    void aNewLeaderStoresASnapshotSoThatNoOldCommandIsReplayed() {
        List<Pod> all = pods.bootstrap(2);
        write(all.get(0), "old");
        pods.await(pods.leader().node.stop());
        pass(15);
        all.forEach(Pod::kill);

        Pod changed = pods.add(1);
        changed.state.ownPoison = "old";
        pods.start(changed);
        pods.until(changed::leads);

        assertThat(changed.state.words).containsExactly("old");
    }

    @Test
    void aRenewalNamesNoRowThatAFailoverHasLost() {
        Pod pod = pods.bootstrap(1).get(0);
        write(pod, "before");
        pass(4);
        Set<String> earlier = store.dump("state-log-").keySet();
        write(pod, "last");
        store.dump("state-log-").keySet().stream()
                .filter(name -> !earlier.contains(name))
                .forEach(name -> store.records.remove(SwitchedStore.GROUP, name).block());
        store.aroundWrite = (name, write) -> name.equals("group") ? write.doOnNext(renewed -> pod.kill()) : write;
        pass(2);
        failWritesOf("");

        assertThat(wordsAfterACrash()).containsExactly("before");
    }

    @Test
    @Tag("slow")
    void aSmallWriteCostsTheStoreLittleHoweverLargeTheStateIs() {
        Pod pod = pods.bootstrap(1).get(0);
        IntStream.range(0, 3).forEach(each -> write(pod, MEBIBYTE));
        pass(5);
        store.sentBytes = 0;

        for (int second = 0; second < 60; second++) {
            write(pod, "small");
            pass(1);
        }

        assertThat(store.sentBytes).isLessThan(60 * 1_000);
    }

    @Test
    @Tag("slow")
    void snapshotsReplaceTheLogAndHaveNoLimitOfTheirOwn() {
        Pod pod = pods.bootstrap(1).get(0);

        IntStream.range(0, 4).forEach(each -> write(pod, each + MEBIBYTE));
        pass(4);
        assertThat(store.record().getState().getBytes()).isGreaterThan(4 << 20);
        IntStream.range(4, 28).forEach(each -> pod.state.words.add(each + MEBIBYTE)); // far cheaper than writes
        IntStream.range(28, 33).forEach(each -> write(pod, each + MEBIBYTE));
        pass(4);

        long bytes = store.dump("state-").values().stream()
                .mapToLong(row -> row.value().remaining())
                .sum();
        assertThat(store.record().getState().getBytes()).isGreaterThan(32 << 20);
        assertThat(bytes).isLessThan(35 << 20);
        assertThat(store.dump("").values())
                .as("pieces that fit into a packet of 1 MiB as text")
                .allMatch(piece -> 2 * piece.value().remaining() < 1_000_000);
        assertThat(wordsAfterACrash().equals(pod.state.words)).isTrue();
    }

    @Test
    @Tag("slow")
    void snapshotsChangeTheRecordRarelyUnderAnyLoad() {
        Pod pod = pods.bootstrap(1).get(0);
        Set<String> snapshots = new HashSet<>();

        for (int each = 0; each < 100; each++) {
            write(pod, MEBIBYTE.substring(0, 128 << 10)); // by its weight alone, the log would need six snapshots
            pod.state.words.clear();
            snapshots.add(store.record().getState().getWriter());
        }

        assertThat(snapshots).hasSizeBetween(2, 3);
    }

    @Test
    void anEntryThatWasStoredInPartIsStoredAgain() {
        Pod pod = pods.bootstrap(1).get(0);
        int[] rows = {0};
        store.aroundWrite = (name, write) -> name.startsWith("state-log-") && ++rows[0] == 3
                ? Mono.error(new IllegalStateException("reset"))
                : write;

        write(pod, MEBIBYTE);
        write(pod, "after");

        assertThat(wordsAfterACrash().equals(List.of(MEBIBYTE, "after"))).isTrue();
    }

    @Test
    @Tag("slow")
    void writesAreRefusedOnceFailingSnapshotsHaveLetTheLogGrowTooLong() {
        Pod pod = pods.bootstrap(1).get(0);
        failWritesOf("state-[0-9].*");
        pass(3);

        assertThatThrownBy(() -> IntStream.range(0, 20).forEach(each -> write(pod, MEBIBYTE)))
                .hasCauseInstanceOf(RaftException.Overloaded.class)
                .hasMessageContainingAll("the log in the store is full", "disk full");
        assertThat(pod.state.words).hasSize(16);

        failWritesOf("");
        pass(12);
        write(pod, "again");

        assertThat(wordsAfterACrash()).hasSize(17);
    }

    @Test
    void aSkippedCommandHasNoEffectInTheReplay() {
        Pod pod = pods.bootstrap(1).get(0);
        pod.state.ownPoison = "odd";
        long skipped = write(pod, "before") + 1;
        assertThat(pods.outcome(pod.node.propose("odd"))).isCompletedExceptionally();
        pass(2);
        pods.await(pod.node.skip(skipped));
        write(pod, "after");

        assertThat(wordsAfterACrash()).containsExactly("before", "after");
    }

    @Test
    void aReleaseThatFailsAtAnAcknowledgedWriteBeginsNoGroupAndChangesNothing() {
        Pod first = pods.bootstrap(1).get(0);
        long index = write(first, "odd");
        first.kill();
        SortedMap<String, GroupStore.Versioned> before = store.dump("");

        Pod changed = pods.add(1);
        changed.state.ownPoison = "odd";
        pods.start(changed);
        pass(60);

        assertThat(changed.alarm(Alarm.Kind.STORE_UNREADABLE)).contains("index " + index, "poisoned");
        assertThat(changed.isReady()).isFalse();
        assertThat(store.dump("")).isEqualTo(before);
        assertThat(wordsAfterACrash()).containsExactly("odd");
    }

    @Test
    void aHaltOfTheLeaderAloneDiscardsNothingThatTheNextLeaderHasApplied() {
        List<Pod> all = pods.bootstrap(3);
        Pod halted = pods.leader();
        halted.state.ownPoison = "odd";
        assertThat(pods.outcome(halted.node.propose("odd"))).isCompletedExceptionally();
        pods.until(() -> all.stream().anyMatch(pod -> pod.leads() && !pod.equals(halted)));
        write(pods.leader(), "later");
        pass(3);
        all.forEach(Pod::kill);

        Pod changed = pods.add(1);
        changed.state.ownPoison = "odd";
        pods.start(changed);
        pass(60);

        assertThat(changed.groups).isEmpty();
        assertThat(wordsAfterACrash()).containsExactly("odd", "later");
    }

    @Test
    void noGroupBeginsWhileAPieceOrARowIsMissing() {
        Pod first = pods.bootstrap(1).get(0);
        List.of("a", "b").forEach(word -> write(first, word));
        pass(4);
        first.kill();
        SortedMap<String, GroupStore.Versioned> whole = store.dump("state-");
        assertThat(whole).hasSizeGreaterThan(4);

        whole.forEach((name, row) -> {
            store.records.remove(SwitchedStore.GROUP, name).block();
            Pod pod = pods.start();
            pass(20);
            assertThat(pod.alarm(Alarm.Kind.STORE_UNREADABLE)).contains(name, "missing");
            pod.kill();
            store.put(name, row);
        });

        assertThat(wordsAfterACrash()).containsExactly("a", "b");
    }

    @Test
    @Tag("slow")
    void aSnapshotWhoseFirstPieceAFailoverHasLostIsNotNamed() {
        Pod pod = pods.bootstrap(1).get(0);
        boolean[] hasFailedOver = {false};
        store.aroundWrite = (name, write) -> {
            if (hasFailedOver[0] || !name.matches("state-[0-9].*-3")) {
                return write;
            }
            hasFailedOver[0] = true;
            return store.records
                    .remove(SwitchedStore.GROUP, name.replaceFirst("3$", "1"))
                    .then(Mono.error(new IllegalStateException("reset")));
        };

        IntStream.range(0, 5).forEach(each -> write(pod, MEBIBYTE));
        pass(2);

        assertThat(hasFailedOver[0]).isTrue();
        assertThat(wordsAfterACrash()).hasSize(5);
    }

    @Test
    void aSurvivorKeepsItsStateIfTheNewerOneInTheStoreIsDamaged() {
        List<Pod> all = pods.bootstrap(3);
        Pod leader = pods.leader();
        write(leader, "before");
        Pod survivor =
                all.stream().filter(pod -> !pod.equals(leader)).findFirst().orElseThrow();
        pods.await(leader.node
                .propose("last")
                .doOnNext(applied ->
                        all.stream().filter(pod -> !pod.equals(survivor)).forEach(Pod::kill)));
        String piece = store.dump("state-").headMap("state-log").lastKey();
        store.records.remove(SwitchedStore.GROUP, piece).block();

        pass(60);
        assertThat(survivor.alarm(Alarm.Kind.STORE_UNREADABLE)).contains(piece);
        store.delete("state-");
        pods.until(survivor::leads);

        assertThat(survivor.state.words).containsExactly("before");
    }

    @Test
    void aLeaderStoresItsStateAgainIfItIsDeletedBeneathIt() {
        Pod pod = pods.bootstrap(1).get(0);
        write(pod, "before");
        store.delete("state-");

        write(pod, "after");

        assertThat(pod.alarm(Alarm.Kind.STORE_TURNED_BACK)).isNotEmpty();
        assertThat(wordsAfterACrash()).containsExactly("before", "after");
    }

    @Test
    void aStoreThatIsNotDurableIsRefusedUnlessTheLossIsAccepted() {
        store.whyNotDurable = "Set innodb_flush_log_at_trx_commit=1";

        assertThatThrownBy(() -> pods.await(pods.start().node.closed()))
                .hasMessageContainingAll(store.whyNotDurable, "stateMayBeLost");
        assertThat(store.dump("")).isEmpty();

        pods.durability = new InstanceSettings.Durability(true, null);
        write(pods.bootstrap(1).get(0), "taken");
    }
}
