package io.reactorraft.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.internal.discovery.Deployment.Pod;
import io.reactorraft.internal.groupstore.LeaseTimes;
import io.reactorraft.proto.WholeVoters;
import io.reactorraft.spi.GroupStore;
import io.reactorraft.testkit.internal.memory.InMemoryGroupStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;

/** These groups have no sessions, so each is over with its lease. */
class RecordAgeTest {

    private final Deployment pods = new Deployment();
    private final SwitchedStore store = new SwitchedStore(new InMemoryGroupStore());

    @BeforeEach
    void useAStoreWhoseClockDiffers() {
        store.clock = Mono.fromSupplier(() -> Instant.ofEpochMilli(now()).minus(Duration.ofHours(5)));
        pods.store = store;
    }

    private long now() {
        return pods.time.now(TimeUnit.MILLISECONDS);
    }

    private void pass(int seconds) {
        pods.pass(Duration.ofSeconds(seconds));
    }

    private long millisUntilTheNextLeads() {
        long start = now();
        Pod next = pods.start();
        pods.until(next::leads);
        return now() - start;
    }

    @ParameterizedTest
    @CsvSource({"60, false, 0, 500", "60, true, 2500, 3000", "12, false, 2500, 3500", "4, false, 3000, 5000"})
    void theAgeShortensTheWaitAfterACrash(int secondsAgo, boolean vanishes, long leastMillis, long mostMillis) {
        Pod dead = pods.bootstrap(1).get(0);
        dead.kill();
        if (vanishes) {
            pods.hanging.add(dead.address);
        }
        pass(secondsAgo);

        assertThat(millisUntilTheNextLeads()).isBetween(leastMillis, mostMillis);
    }

    @Test
    void theAgeIsUnknownWithoutAClock() {
        store.clock = Mono.empty();
        pods.bootstrap(1).get(0).kill();
        pass(60);

        assertThat(store.record().hasWritten()).isFalse();
        assertThat(millisUntilTheNextLeads()).isBetween(8_000L, 9_000L);
    }

    @Test
    void theAgeIsUnknownIfTheClockFails() {
        pods.bootstrap(1).get(0).kill();
        pass(60);
        store.clock = Mono.error(new IllegalStateException("no such function"));

        assertThat(millisUntilTheNextLeads()).isBetween(8_000L, 9_000L);
    }

    @Test
    void theAgeDoesNotCountIfAnOlderReleaseHasRenewedTheRecord() {
        pods.bootstrap(1).get(0).kill();
        pass(60);
        store.edit(record -> record.setRenewals(record.getRenewals() + 1));

        assertThat(millisUntilTheNextLeads()).isGreaterThanOrEqualTo(LeaseTimes.LEASE.toMillis());
    }

    @Test
    void theAgeDoesNotCountIfTheRecordWasTurnedBack() {
        Pod member = pods.bootstrap(1).get(0);
        SortedMap<String, GroupStore.Versioned> backup = store.dump("");
        pass(60);
        pods.isolate(member);
        SwitchedStore own = new SwitchedStore(store.records);
        own.clock = store.clock;
        pods.store = own;
        Pod newcomer = pods.start();
        pass(1);
        own.isAway = true;
        pass(10);
        member.kill();
        backup.forEach(store::put);
        own.isAway = false;

        pass(7);
        assertThat(newcomer.leads()).isFalse();
        pass(2);
        assertThat(newcomer.leads()).isTrue();
    }

    @Test
    void trackingTheAgeCostsOneCallInTenSeconds() {
        pods.bootstrap(3);
        pass(15);
        store.calls = 0;
        pass(60);

        assertThat(store.calls).isBetween(64, 67);
    }

    @Test
    @Tag("slow")
    void aTakeoverWithoutAClockSucceedsDespiteRareReadErrors() {
        store.clock = Mono.empty();
        Pod dead = pods.bootstrap(1).get(0);
        Collections.nCopies(16, "x".repeat(1 << 18)).forEach(word -> pods.await(dead.node.propose(word)));
        pods.await(dead.node.propose("more pieces than calls between two errors"));
        pass(15);
        dead.kill();
        AtomicInteger reads = new AtomicInteger();
        store.beforeRead = name ->
                reads.incrementAndGet() % 10 == 0 ? Mono.error(new IllegalStateException("reset")) : Mono.empty();

        assertThat(millisUntilTheNextLeads()).isBetween(8_000L, 12_000L);
        assertThat(pods.leader().state.words).hasSize(17);
    }

    @Test
    void aNameThatComesBackIntoTheRecordLastsOnlyUntilTheNextRenewal() {
        WholeVoters whole = WholeVoters.newBuilder().addIds("other").setIndex(7).build();
        Pod pod = pods.bootstrap(1).get(0);
        store.edit(record -> record.setWhole(whole));
        pass(3);

        assertThat(pod.leads()).isTrue();
        assertThat(store.record().getWhole().getIdsList()).isEmpty();
    }
}
