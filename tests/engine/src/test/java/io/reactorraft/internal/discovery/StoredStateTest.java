package io.reactorraft.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.GroupBegan;
import io.reactorraft.internal.discovery.Deployment.Pod;
import io.reactorraft.spi.GroupStore;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

class StoredStateTest {

    private final Deployment pods = new Deployment();
    private final SwitchedStore store = new SwitchedStore(new InMemoryGroupStore());

    @BeforeEach
    void useTheStore() {
        pods.store = store;
    }

    private void pass(int seconds) {
        pods.pass(Duration.ofSeconds(seconds));
    }

    private void leaveBehind(int version, String word) {
        Pod pod = pods.start(pods.add(version));
        pods.until(pod::leads);
        pods.await(pod.node.propose(word));
        pods.await(pod.node.stop());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5})
    void theStateOutlastsInstancesThatStopTogether(int count) {
        List<Pod> all = pods.bootstrap(count);
        long term = pods.await(all.get(0).node.propose("kept")).term();
        pods.await(Flux.fromIterable(all).flatMap(pod -> pod.node.stop()).then());

        Pod next = pods.start();
        pass(1);

        assertThat(next.state.words).containsExactly("kept");
        assertThat(next.groups)
                .singleElement()
                .matches(group -> group.origin() == GroupBegan.Origin.SAVED && group.firstTerm() > term);
    }

    @Test
    void theStateOutlastsASurvivorThatStopsBeforeTheTakeover() {
        List<Pod> two = pods.bootstrap(2);
        pods.await(two.get(0).node.propose("kept"));
        pass(1);
        two.get(0).kill();
        pods.await(two.get(1).node.stop());

        assertThat(pods.bootstrap(1).get(0).state.words).containsExactly("kept");
    }

    @Test
    void savingTheStateDelaysAStopForALimitedTimeIfTheStoreIsAway() {
        Pod pod = pods.bootstrap(1).get(0);
        pods.await(pod.node.propose("lost"));
        store.isAway = true;

        CompletableFuture<Void> stop = pod.node.stop().toFuture();
        pass(9);
        assertThat(stop).isNotDone();
        pass(3);

        assertThat(stop).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(strings = {"group", "state-"})
    void theStateIsNeverOverwrittenIfItIsDamaged(String prefix) {
        leaveBehind(1, "kept");
        SortedMap<String, GroupStore.Versioned> whole = store.dump(prefix);
        whole.forEach((name, row) -> store.put(
                name, new GroupStore.Versioned(row.version(), row.value().limit(10))));
        SortedMap<String, GroupStore.Versioned> damaged = store.dump("");

        Pod pod = pods.start();
        pass(200);
        assertThat(pod.alarm(Alarm.Kind.STORE_UNREADABLE)).contains(prefix, "checksum");
        assertThat(pod.isReady()).isFalse();
        assertThat(store.dump("")).isEqualTo(damaged);

        whole.forEach(store::put);
        pods.until(pod::leads);
        assertThat(pod.state.words).containsExactly("kept");
        assertThat(pod.node.status().alarms()).isEmpty();
    }

    @Test
    void aNewerStateIsRefusedByAnOlderProgramUntilTheReset() {
        leaveBehind(2, "newer");
        Pod older = pods.start();
        pass(60);
        assertThat(older.alarm(Alarm.Kind.STORE_UNREADABLE)).contains("version 2", "begin with 'state-'");

        store.delete("state-");
        pods.until(older::leads);

        assertThat(older.state.words).isEmpty();
        assertThat(older.group().hasAllClaims()).isTrue();
    }

    @Test
    void aNewerStateKeepsAnOlderProgramUnreadyAfterACrash() {
        Pod newer = pods.start(pods.add(2));
        pass(15);
        newer.kill();

        Pod older = pods.start();
        pass(5);
        assertThat(older.alarm(Alarm.Kind.STORE_UNREADABLE)).contains("version 2");
        pass(200);

        assertThat(older.isReady()).isFalse();
    }

    @Test
    void theStateIsNotGivenUpForARecordFromABackup() {
        leaveBehind(1, "old");
        SortedMap<String, GroupStore.Versioned> backup = store.dump("group");
        Pod later = pods.bootstrap(1).get(0);
        pass(15);
        pods.await(later.node.stop());
        backup.forEach(store::put);
        SortedMap<String, GroupStore.Versioned> before = store.dump("");

        Pod pod = pods.start();
        pass(60);

        assertThat(pod.alarm(Alarm.Kind.STORE_UNREADABLE)).contains("it is missing");
        assertThat(store.dump("")).isEqualTo(before);
    }
}
