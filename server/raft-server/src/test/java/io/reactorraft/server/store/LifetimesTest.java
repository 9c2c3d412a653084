package io.reactorraft.server.store;

import static io.reactorraft.server.store.StoreFixture.putOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.internal.store.KeyTable;
import io.reactorraft.coordination.internal.store.Lifetime;
import io.reactorraft.coordination.internal.store.proto.KeyTransaction;
import io.reactorraft.coordination.internal.store.proto.Result.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class LifetimesTest {
    private final StoreFixture replica = new StoreFixture().withSessions();

    @Test
    void aKeyExpiresAtItsDeadlineAlsoAfterASnapshot() {
        replica.transact(putOf("a").setTtlMillis(5_000), putOf("b").setTtlMillis(5_001));
        StoreFixture copy = replica.restored();

        assertThat(expireAfter(copy, 4_999)).isZero();
        assertThat(expireAfter(copy, 1)).isEqualTo(1);
        assertThat(copy.keys()).containsExactly("b");
        assertThat(copy.restored().store.firstDeadlineMillis()).isEqualTo(copy.now + 1);
    }

    @Test
    void anEarlierRevisionShowsTheLifetimeThatItHad() {
        replica.transact(putOf("a").setTtlMillis(5_000));
        replica.transact(putOf("a").setSession(1));
        replica.put("a", "v");
        replica.apply(Commands.compact(1));

        KeyValueStore copy = replica.restored().store;

        assertThat(List.of(1, 2, 3))
                .map(revision -> Objects.requireNonNull(copy.view(revision).get(Key.of("a")))
                        .lifetime())
                .containsExactly(new Lifetime(0, replica.now + 5_000, 5_000), new Lifetime(1, 0, 0), null);
    }

    @Test
    void theLastPutDecidesTheLifetime() {
        replica.fill("k", 5, put -> put.setTtlMillis(1_000));
        replica.put("k0", "plain");
        replica.delete("k4");
        replica.transact(
                putOf("k1").setKeep(true),
                putOf("k2").setSession(1),
                putOf("k3").setSession(1),
                putOf("k4").setKeep(true));
        replica.transact(putOf("k3").setSession(2));

        expireAfter(replica, 1_000);
        assertThat(replica.keys()).containsExactly("k0", "k2", "k3", "k4");
        replica.store.endSession(1);
        assertThat(replica.keys()).containsExactly("k0", "k3", "k4");
        assertThat(replica.store.firstDeadlineMillis()).isEqualTo(KeyTable.NO_DEADLINE);
    }

    @Test
    void oneEntryDeletesAThousandKeysAndTheirRoomComesBack() {
        replica.fill("b", 1_000, put -> put.setTtlMillis(1_000));
        replica.fill("a", 1, put -> put.setTtlMillis(2_000));

        assertThat(expireAfter(replica, 2_000)).isEqualTo(1_000);
        assertThat(replica.keys()).containsExactly("a0");
        expireAfter(replica, 0);
        assertThat(replica.store.bytes()).isZero();
    }

    @Test
    void aDeadlineIsSetBackWithTheTimeOfTheLog() {
        long began = replica.now;
        replica.transact(putOf("before").setTtlMillis(5_000));
        replica.now += Duration.ofDays(1).toMillis();
        replica.transact(putOf("ahead").setTtlMillis(5_000));
        replica.now = began + 1_000;

        replica.store.timeSetBack(Instant.ofEpochMilli(replica.now));

        StoreFixture copy = replica.restored();
        expireAfter(copy, 4_999);
        assertThat(copy.keys()).containsExactly("ahead");
        assertThat(expireAfter(copy, 1)).isEqualTo(1);
    }

    @Test
    void aRestoredBackupKeepsDeadlinesAndDropsTheKeysOfSessions() {
        replica.transact(putOf("timed").setTtlMillis(1_000), putOf("registered").setSession(1));

        replica.store.prepareNewCluster();

        assertThat(replica.restored().keys()).containsExactly("timed");
        assertThat(expireAfter(replica.restored(), 1_000)).isEqualTo(1);
    }

    @Test
    void replicasWithDifferentDeadlinesHaveDifferentHashes() {
        StoreFixture other = new StoreFixture();
        other.now++;
        replica.transact(putOf("a").setTtlMillis(1_000));
        other.transact(putOf("a").setTtlMillis(1_000));

        assertThat(replica.store.hash()).isNotEqualTo(other.store.hash());
    }

    @Test
    void aSessionThatTheProposerDidNotFindGetsNoKey() {
        KeyTransaction unchecked = KeyTransaction.newBuilder()
                .addSteps(putOf("a").setSession(1))
                .setSessionIsUnknown(true)
                .build();

        assertThat(replica.apply(Commands.transaction(unchecked)).getOutcome()).isEqualTo(Outcome.NO_SESSION);
    }

    private static int expireAfter(StoreFixture of, long millis) {
        of.now += millis;
        return of.apply(Commands.expire()).getDeleted();
    }
}
