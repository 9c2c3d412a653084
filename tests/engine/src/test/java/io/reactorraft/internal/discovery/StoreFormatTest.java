package io.reactorraft.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.GroupBegan;
import io.reactorraft.internal.discovery.Deployment.Pod;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A group keeps format 1 while it has a member of release 0.7, and then changes to format 2 without losing a write. */
class StoreFormatTest {
    private final Deployment pods = new Deployment();
    private final SwitchedStore store = new SwitchedStore(new InMemoryGroupStore());

    private void pass(int seconds) {
        pods.pass(Duration.ofSeconds(seconds));
    }

    /** Two members in the midst of an upgrade, whose saved state has "saved". */
    private List<Pod> mixedGroup() {
        pods.store = store;
        pods.hidesStoreFormat = true;
        List<Pod> two = pods.bootstrap(2);
        store.edit(record -> record.clearLog());
        pods.await(two.get(0).node.propose("saved"));
        pass(15);
        return two;
    }

    @Test
    void aMixedGroupSavesItsStatePeriodicallyAndAtItsStop() {
        List<Pod> two = mixedGroup();
        pods.await(two.get(1).node.propose("at once"));
        pass(3);
        pods.await(two.get(1).node.propose("periodic"));
        pass(3);
        assertThat(two.get(0).group().store().orElseThrow().unsavedFor()).isPositive();
        pass(12);
        assertThat(two.get(0).group().store().orElseThrow().unsavedFor()).isZero();
        pods.await(two.get(1).node.propose("last"));

        pods.await(two.get(1).node.prepareToStop().and(two.get(0).node.prepareToStop()));
        assertThat(store.format()).isEqualTo(1);
        pods.await(Flux.fromIterable(two).flatMap(pod -> pod.node.stop()).then());

        assertThat(pods.bootstrap(1).get(0).state.words).containsExactly("saved", "at once", "periodic", "last");
        assertThat(store.format()).isEqualTo(2);
    }

    @Test
    void aCrashOfAMixedGroupIsReportedAsAPossibleLoss() {
        mixedGroup().forEach(Pod::kill);

        Pod next = pods.bootstrap(1).get(0);

        assertThat(next.state.words).containsExactly("saved");
        assertThat(next.groups).extracting(GroupBegan::origin).containsExactly(GroupBegan.Origin.SAVED_EARLIER);
    }

    /** The change takes two pieces, a row and the record. Renewals and further rows come between them. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void onceTheRecordHasFormatTwoACrashLosesNothing(int writesUntilTheCrash) {
        List<Pod> two = mixedGroup();
        List<String> acknowledged = new ArrayList<>();
        int[] left = {writesUntilTheCrash};
        store.aroundWrite = (name, write) -> write.delaySubscription(Duration.ofMillis(30), pods.time)
                .doOnNext(isWritten -> {
                    if ((name.startsWith("state-") || left[0] < writesUntilTheCrash) && --left[0] == 0) {
                        two.forEach(Pod::kill);
                    }
                });
        pods.hidesStoreFormat = false;
        pods.until(() -> {
            String word = "at " + pods.time.now(TimeUnit.MILLISECONDS);
            two.get(0).node.propose(word).onErrorComplete().subscribe(applied -> acknowledged.add(word));
            return left[0] <= 0;
        });
        boolean hasChanged = store.format() == 2;
        store.aroundWrite = (name, write) -> write;

        Pod next = pods.bootstrap(1).get(0);

        assertThat(hasChanged || writesUntilTheCrash < 6).isTrue();
        assertThat(next.state.words).startsWith("saved").containsAll(hasChanged ? acknowledged : List.of("saved"));
        assertThat(next.groups)
                .extracting(GroupBegan::origin)
                .containsExactly(hasChanged ? GroupBegan.Origin.SAVED : GroupBegan.Origin.SAVED_EARLIER);
    }

    @Test
    void writesGoOnInFormatOneWhileTheChangeFails() {
        List<Pod> two = mixedGroup();
        store.aroundWrite =
                (name, write) -> name.startsWith("state-") ? Mono.error(new IllegalStateException("reset")) : write;
        pods.hidesStoreFormat = false;
        pass(2);

        pods.await(two.get(0).node.propose("meanwhile"));
        assertThat(store.format()).isEqualTo(1);
        store.aroundWrite = (name, write) -> write;
        pods.until(() -> store.format() == 2);
        two.forEach(Pod::kill);

        assertThat(pods.bootstrap(1).get(0).state.words).containsExactly("saved", "meanwhile");
    }
}
