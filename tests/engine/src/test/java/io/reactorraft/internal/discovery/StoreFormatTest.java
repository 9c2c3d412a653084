package io.reactorraft.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Alarm;
import io.reactorraft.GroupBegan;
import io.reactorraft.internal.discovery.Deployment.Pod;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A record of format 1 has a saved state and no log. No instance joins its group, and a takeover converts it. */
class StoreFormatTest {
    private final Deployment pods = new Deployment();
    private final SwitchedStore store = new SwitchedStore(new InMemoryGroupStore());

    StoreFormatTest() {
        pods.store = store;
    }

    /** Leaves the record of an ended group, whose saved state has "saved". */
    private void leaveFormatOne(boolean isFinal) {
        Pod old = pods.bootstrap(1).getFirst();
        pods.await(old.node.propose("saved"));
        pods.await(old.node.stop());
        store.edit(record -> record.clearLog().setStateIsFinal(isFinal));
        assertThat(store.format()).isEqualTo(1);
    }

    private void renewFor(int seconds) {
        for (int i = 0; i < seconds; i++) {
            store.edit(record -> record.setRenewals(record.getRenewals() + 1).setLeaseMillis(8_000));
            pods.pass(Duration.ofSeconds(1));
        }
    }

    @ParameterizedTest
    @CsvSource({"true, SAVED", "false, SAVED_EARLIER"})
    void aTakeoverConvertsTheRecordAndThenLosesNothing(boolean isFinal, GroupBegan.Origin origin) {
        leaveFormatOne(isFinal);

        Pod next = pods.bootstrap(1).getFirst();
        assertThat(next.groups).extracting(GroupBegan::origin).containsExactly(origin);
        assertThat(store.format()).isEqualTo(2);
        pods.await(next.node.propose("logged"));
        next.kill();

        Pod last = pods.bootstrap(1).getFirst();
        assertThat(last.state.words).containsExactly("saved", "logged");
        assertThat(last.groups).extracting(GroupBegan::origin).containsExactly(GroupBegan.Origin.SAVED);
    }

    @Test
    void anInstanceStaysOutOfARunningGroupWithAdviceAndTakesOverAfterIt() {
        leaveFormatOne(false);
        renewFor(1);
        Pod next = pods.start();

        renewFor(180);
        assertThat(next.isReady()).isFalse();
        assertThat(next.alarm(Alarm.Kind.NOT_FOUNDED)).contains("release 0.7 or earlier", "to 0.8 first", "stop all");
        assertThat(store.format()).isEqualTo(1);

        pods.pass(Duration.ofSeconds(15));
        assertThat(next.leads()).isTrue();
        assertThat(next.state.words).containsExactly("saved");
    }

    /** The last member of such a group marks the end first if its save is slow. */
    @Test
    void aTakeoverWaitsForAMemberWithoutTlsThatMayStillSave() {
        leaveFormatOne(false);
        pods.withoutTls.add(store.record().getAddresses(0));
        Pod next = pods.start();

        pods.pass(Duration.ofSeconds(10));
        assertThat(store.format()).isEqualTo(1);

        pods.withoutTls.clear();
        pods.pass(Duration.ofSeconds(5));
        assertThat(next.leads()).isTrue();
    }

    /** A failover of the database can lose the write with which release 0.8 changed the format. */
    @Test
    void aLeaderBeginsALogAgainIfTheRecordLosesIt() {
        List<Pod> two = pods.bootstrap(2);
        pods.await(two.getFirst().node.propose("before"));

        store.edit(record -> record.clearLog().clearStateIsFinal());
        pods.await(two.getFirst().node.propose("after"));
        two.forEach(Pod::kill);

        assertThat(pods.bootstrap(1).getFirst().state.words).containsExactly("before", "after");
    }
}
