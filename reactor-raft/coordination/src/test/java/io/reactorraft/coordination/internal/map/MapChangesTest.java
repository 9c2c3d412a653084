package io.reactorraft.coordination.internal.map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.Entry;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.OnDelete;
import io.reactorraft.coordination.SharedMap;
import io.reactorraft.coordination.Transaction;
import io.reactorraft.coordination.TransactionResult;
import io.reactorraft.coordination.VirtualGroup;
import io.reactorraft.coordination.internal.rules.Limits;
import io.reactorraft.coordination.internal.state.Commands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** Transactions, registrations and their events on a member, in virtual time. */
class MapChangesTest {
    private static final Duration MOMENT = Duration.ofMillis(200);

    private final VirtualGroup group = new VirtualGroup();
    private final Coordination process = group.runningProcess();
    private final SharedMap<String> map = process.map("m", Codec.utf8());
    private final List<String> seen = new ArrayList<>();

    @Test
    void aSubscriberGetsThePresentEntriesAndThenEachChangeOfItsOwnMap() {
        await(map.put("old", "0"));
        await(process.map("m2", Codec.utf8()).put("x", "1"));
        follow();

        await(map.transaction().deletePrefix("").put("b", "1").put("a", "2").commit());
        await(process.map("m2", Codec.utf8()).put("y", "1"));
        await(map.remove("absent"));

        assertThat(seen).containsExactly("old=0 SYNCED", "old WRITTEN +", "b=1 WRITTEN +", "a=2 WRITTEN");
        assertThat(group.newest().entries().size()).isEqualTo(4);
    }

    @Test
    void aSubscriberThatFallsTooFarBehindGetsTheDifference() {
        await(map.put("gone", "0"));
        String large = "x".repeat(Limits.MAX_VALUE_BYTES);

        StepVerifier.create(map.changes().map(change -> change.key() + " " + change.cause()), 1)
                .then(() -> {
                    group.pass(MOMENT);
                    await(map.put("prefetched", "0"));
                    await(map.remove("gone"));
                    for (long bytes = 0; bytes < ChangeBacklog.MAX_BYTES; bytes += large.length()) {
                        await(map.put("large", large));
                    }
                    await(map.put("next", "1"));
                })
                .thenRequest(10)
                .then(() -> group.pass(MOMENT))
                .expectNext("gone SYNCED", "prefetched WRITTEN", "gone SYNCED", "large SYNCED", "next WRITTEN")
                .thenCancel()
                .verify(Duration.ofSeconds(30));
    }

    @Test
    void aMemberThatLoadsASnapshotTellsTheDifference() {
        await(map.transaction().put("a", "1").put("same", "1").commit());
        follow();
        seen.clear();
        group.lag(true);
        await(map.transaction().delete("a").put("b", "2", Duration.ofDays(1)).commit());

        group.load(group.snapshot());
        group.pass(MOMENT);

        assertThat(seen).containsExactly("a SYNCED +", "b=2 SYNCED");
    }

    @Test
    void aMapThatAWatchHasShownNeverChanges() {
        List<Map<String, Entry<String>>> shown = new ArrayList<>();
        long first = await(map.put("a", "1"));
        map.watch().subscribe(shown::add);
        group.pass(MOMENT);

        long second =
                await(map.transaction().put("a", "2").put("b", "2").commit()).revision();

        assertThat(shown)
                .containsExactly(
                        Map.of("a", new Entry<>("1", first)),
                        Map.of("a", new Entry<>("2", second - 1), "b", new Entry<>("2", second)));
        assertThat(shown.get(0)).containsEntry("a", new Entry<>("1", first)).doesNotContainKey("b");
    }

    @Test
    void aFreedHolderCannotWrite() {
        List<Grant> grants = new ArrayList<>();
        process.lock("l")
                .hold(grant -> Mono.never().doFirst(() -> grants.add(grant)))
                .subscribe();
        group.pass(MOMENT);
        Mono<TransactionResult> write = map.transaction()
                .ifAbsent("x")
                .ifHeld(grants.get(0))
                .put("a", "1")
                .commit();
        assertThat(await(write).applied()).isTrue();

        group.commit(Commands.free("l", grants.get(0).fence()));

        assertThat(await(write)).isEqualTo(new TransactionResult(false, 0, 1));
    }

    @Test
    void aTransactionBeyondALimitIsRejectedBeforeItReachesTheLog() {
        Transaction<String> changes = map.transaction();
        Transaction<String> conditions = map.transaction();
        Transaction<String> bytes = map.transaction();
        IntStream.rangeClosed(0, 1_000).forEach(i -> {
            changes.delete("k" + i);
            conditions.ifAbsent("k" + i);
        });
        IntStream.range(0, 5).forEach(i -> bytes.put("k" + i, "x".repeat(Limits.MAX_VALUE_BYTES)));
        int entries = group.entries();

        Map.of(
                        "1000 changes",
                        changes,
                        "1000 conditions",
                        conditions,
                        "1310720 bytes",
                        bytes,
                        "may have 262144",
                        map.transaction().put("a", "x".repeat(Limits.MAX_VALUE_BYTES + 1)),
                        "512 characters",
                        map.transaction().delete("k".repeat(512)),
                        "1 s to 365 days",
                        map.transaction().put("a", "1", Duration.ofMillis(999)),
                        "'a' twice",
                        map.transaction().put("a", "1").delete("a"))
                .forEach((limit, transaction) -> assertThatThrownBy(() -> await(transaction.commit()))
                        .cause()
                        .isInstanceOf(RaftException.Rejected.class)
                        .hasMessageContaining(limit));

        assertThat(group.entries()).isEqualTo(entries);
    }

    @Test
    void aRegisteredKeyKeepsItsSessionThroughAnUpdateAndIsPutAgainInTheNextSession() {
        follow();
        Disposable registered = register("a", "1");
        await(map.update("a", old -> old + "!"));

        group.commit(Commands.end(group.newest().sessions().keySet().iterator().next()));
        group.pass(MOMENT);
        registered.dispose();
        group.pass(MOMENT);

        assertThat(seen).containsExactly("a=1 WRITTEN", "a=1! WRITTEN", "a SESSION_ENDED", "a=1 WRITTEN", "a WRITTEN");
    }

    @Test
    void aCancelSparesTheKeyOfASuccessor() {
        follow();
        Disposable first = register("a", "1");
        Disposable second = register("a", "2");
        assertThat(first.isDisposed()).isTrue();
        group.runningProcess().map("m", Codec.utf8()).register("a", "3").subscribe();
        group.pass(MOMENT);

        second.dispose();
        group.pass(MOMENT);

        assertThat(seen).containsExactly("a=1 WRITTEN", "a=2 WRITTEN", "a=3 WRITTEN");
    }

    @Test
    void aKeyComesBackAfterTheCancelOfAnotherRegistrationAndOnlyOnce() {
        follow();
        register("a", "1");
        registerElsewhere("1");

        registerElsewhere("2").dispose();
        group.pass(Duration.ofMinutes(1));

        assertThat(seen).containsExactly("a=1 WRITTEN", "a=1 WRITTEN", "a=2 WRITTEN", "a WRITTEN", "a=1 WRITTEN");
    }

    @Test
    void aKeyComesBackAfterTheEndOfAnotherSessionDespiteAnOutage() {
        follow();
        register("a", "1");
        Disposable elsewhere = registerElsewhere("2");
        long other = Collections.max(group.newest().sessions().keySet());
        group.loseMajority();

        group.commit(Commands.end(other));
        group.pass(Duration.ofSeconds(3));
        elsewhere.dispose();
        group.mend();
        group.pass(Duration.ofSeconds(3));

        assertThat(seen).containsExactly("a=1 WRITTEN", "a=2 WRITTEN", "a SESSION_ENDED", "a=1 WRITTEN");
    }

    @Test
    void aKeyComesBackIfASnapshotHidesTheEndOfAnotherRegistration() {
        register("a", "1");
        Disposable other = registerElsewhere("2");
        group.lag(true);
        other.dispose();
        group.pass(MOMENT);
        assertThat(group.newest().entries().size()).isZero();

        group.load(group.snapshot());
        group.pass(MOMENT);

        assertThat(group.newest().entries().size()).isOne();
    }

    @Test
    void aDeletedKeyStaysAwayUnlessItsRegistrationAsksForMore() {
        register("a", "1");
        register("overwritten", "1");
        map.register("insists", "1", OnDelete.PUT_BACK).subscribe();
        await(map.put("overwritten", "2"));

        await(map.transaction().deletePrefix("").commit());
        registerElsewhere("2").dispose();
        group.pass(Duration.ofMinutes(1));

        follow();
        assertThat(seen).containsExactly("insists=1 SYNCED");
    }

    @Test
    void aRegistrationAndACancelOutlastAnOutage() {
        follow();
        Disposable before = register("a", "1");
        group.loseMajority();
        before.dispose();
        register("b", "2");
        register("never", "3").dispose();

        group.pass(Duration.ofSeconds(3));
        group.mend();
        group.pass(Duration.ofSeconds(3));

        assertThat(seen).containsExactlyInAnyOrder("a=1 WRITTEN", "a WRITTEN", "b=2 WRITTEN");
    }

    @Test
    void aPrefixWithTooManyKeysIsRejectedAndDeletesNothing() {
        Transaction<String> thousand = map.transaction();
        IntStream.range(0, 1_000).forEach(i -> thousand.put("k" + i, "1"));
        await(thousand.commit());
        await(map.put("k", "1"));

        assertThatThrownBy(() -> await(map.transaction().deletePrefix("k").commit()))
                .cause()
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("at most 1000 keys");
        assertThat(group.newest().entries().size()).isEqualTo(1_001);
    }

    @Test
    void aFullMapRejectsAWholeTransaction() {
        String large = "x".repeat(Limits.MAX_VALUE_BYTES);
        IntStream.range(0, 63).forEach(i -> await(map.put("k" + i, large)));

        assertThatThrownBy(() -> await(
                        map.transaction().put("small", "1").put("large", large).commit()))
                .cause()
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("the shared map is full");
        assertThat(group.newest().entries().size()).isEqualTo(63);
    }

    @Test
    void aProcessRegistersAThousandKeysAndNoMore() {
        IntStream.range(0, 1_000).forEach(i -> map.register("k" + i, "1").subscribe());

        assertThatThrownBy(() -> await(map.register("more", "1").next())).hasMessageContaining("at most 1000 keys");
        assertThat(group.newest().entries().size()).isEqualTo(1_000);
    }

    private Disposable register(String key, String value) {
        Disposable registered = map.register(key, value).subscribe();
        group.pass(MOMENT);
        return registered;
    }

    private Disposable registerElsewhere(String value) {
        Disposable registered = group.runningProcess()
                .map("m", Codec.utf8())
                .register("a", value)
                .subscribe();
        group.pass(MOMENT);
        return registered;
    }

    private void follow() {
        map.changes()
                .subscribe(change -> seen.add(change.key()
                        + (change.entry() == null ? "" : "=" + change.entry().value()) + " " + change.cause()
                        + (change.more() ? " +" : "")));
        group.pass(MOMENT);
    }

    private <T> T await(Mono<T> request) {
        CompletableFuture<T> answer = request.toFuture();
        group.pass(MOMENT);
        assertThat(answer).isDone();
        return answer.join();
    }
}
