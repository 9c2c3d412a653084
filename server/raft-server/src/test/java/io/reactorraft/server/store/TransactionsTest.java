package io.reactorraft.server.store;

import static io.reactorraft.server.store.StoreFixture.bytes;
import static io.reactorraft.server.store.StoreFixture.putOf;
import static io.reactorraft.server.store.StoreFixture.transaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.internal.store.Transactions;
import io.reactorraft.coordination.internal.store.proto.Check;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.coordination.internal.store.proto.Result.Outcome;
import io.reactorraft.coordination.internal.store.proto.SettingsChange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import reactor.test.scheduler.VirtualTimeScheduler;

class TransactionsTest {
    private final StoreFixture replica = new StoreFixture().withSessions();

    @Test
    void aFailedConditionIsNamedAndNothingChanges() {
        replica.put("a", "1");
        List<Check> checks = List.of(Transactions.hasRevision(bytes("b"), 0), Transactions.hasRevision(bytes("a"), 7));

        Result result = replica.apply(transaction(checks, Stream.of(putOf("b"), Transactions.delete(bytes("a")))));

        assertThat(result)
                .isEqualTo(Result.newBuilder()
                        .setOutcome(Outcome.CONDITION_FAILED)
                        .setCheck(1)
                        .setRevision(1)
                        .build());
        assertThat(replica.keys()).containsExactly("a");
    }

    @Test
    void putsAfterAPrefixReplaceAFolderAndChangeEachKeyOnce() {
        replica.transact(putOf("c/a"), putOf("c/b"), putOf("d"));

        Result result = replica.transact(Transactions.deletePrefix(bytes("c/")), putOf("c/b"), putOf("c/c"));

        assertThat(replica.keys()).containsExactly("c/b", "c/c", "d");
        assertThat(result.getDeleted()).isEqualTo(1);
        assertThat(result.getRevision()).isEqualTo(6);
    }

    @Test
    void aReadInsideATransactionAnswersItsEndAlsoAfterASnapshot() {
        replica.put("a", "1");
        replica.fill("k", 3, put -> put);
        replica.put("a", "2");

        KeyValueStore copy = replica.restored().store;

        assertThat(LongStream.rangeClosed(0, 5).map(asked -> copy.view(asked).revision()))
                .containsExactly(0L, 1L, 4L, 4L, 4L, 5L);
        assertThat(copy.view(2).get(Key.of("k2"))).isNotNull();
    }

    @Test
    void theHistoryForgetsWholeTransactionsAndKeepsTheNewest() {
        setSmallestQuota(); // the history then has room for about 500 changes
        replica.fill("a", 300, put -> put);
        replica.fill("b", 300, put -> put);
        assertThat(replica.store.compactedRevision()).isEqualTo(300);

        replica.fill("c", 1_000, put -> put);
        assertThat(replica.restored().store.compactedRevision()).isEqualTo(600);
    }

    @Test
    void aFullStoreTakesOnlyTransactionsThatDoNotGrowIt() {
        ByteString large = ByteString.copyFrom(new byte[1 << 20]);
        replica.transact(putOf("a").setValue(large));
        setSmallestQuota();

        assertThat(replica.transact(putOf("b")).getOutcome()).isEqualTo(Outcome.OVER_QUOTA);
        assertThat(replica.transact(putOf("a").setValue(large).setTtlMillis(1_000))
                        .getOutcome())
                .isEqualTo(Outcome.OVER_QUOTA);
        replica.transact(putOf("b").setValue(large), Transactions.delete(bytes("a")));
        assertThat(replica.keys()).containsExactly("b");
    }

    @Test
    void eachResultIsRepeatedForItsIdempotencyKeyAfterASnapshot() {
        replica.fill("s/", Transactions.MAX_SESSION_KEYS, put -> put.setSession(1));
        List<Check> checks = new ArrayList<>(
                Collections.nCopies(Transactions.MAX_CONDITIONS - 1, Transactions.hasRevision(bytes("x"), 0)));
        checks.add(Transactions.held("lock", 5));
        List<Command> commands = Stream.of(
                        transaction(checks, Stream.of(putOf("a"))),
                        transaction(List.of(), Stream.of(putOf("a").setSession(10))),
                        transaction(List.of(), Stream.of(putOf("a").setSession(1))),
                        transaction(List.of(), Stream.of(Transactions.deletePrefix(bytes("s/")), putOf("a"))),
                        transaction(List.of(), Stream.of(Transactions.deletePrefix(bytes("s/")))))
                .map(command ->
                        Commands.once(IdempotencyKey.bytes(UUID.nameUUIDFromBytes(command.toByteArray())), command))
                .toList();

        List<Result> first = commands.stream().map(replica::apply).toList();
        StoreFixture copy = replica.restored().withSessions();

        assertThat(first)
                .map(Result::getOutcome)
                .containsExactly(
                        Outcome.CONDITION_FAILED,
                        Outcome.NO_SESSION,
                        Outcome.SESSION_FULL,
                        Outcome.TOO_MANY_CHANGES,
                        Outcome.DONE);
        assertThat(commands).map(copy::apply).isEqualTo(first);
        assertThat(copy.keys()).isEmpty();
        assertThat(copy.apply(Commands.once(commands.get(1).getIdempotencyKey(), commands.get(2)))
                        .getOutcome())
                .isEqualTo(Outcome.IDEMPOTENCY_KEY_REUSED);
    }

    @Test
    void eachWatcherLearnsWhereItsPartOfATransactionEnds() {
        Random random = new Random(1);
        for (int turn = 0; turn < 200; turn++) {
            StoreFixture fresh = new StoreFixture();
            List<String> keys = random.ints(8, 0, 40)
                    .distinct()
                    .mapToObj(number -> Integer.toString(number, 3))
                    .toList();
            fresh.apply(transaction(List.of(), keys.stream().map(StoreFixture::putOf)));
            String prefix = keys.get(0).substring(0, random.nextInt(keys.get(0).length() + 1));
            List<Boolean> more = new ArrayList<>();

            Watches watches =
                    new Watches(fresh.restored().store, VirtualTimeScheduler.create(), ClientBytes.ofProcess());
            watches.watch(bytes(prefix), 1, "client", Watches.Delivery.COPIED)
                    .ofType(WatchEvent.Batch.class)
                    .flatMapIterable(WatchEvent.Batch::changes)
                    .subscribe(event -> more.add(event.more()));

            assertThat(more)
                    .as("%s under '%s'", keys, prefix)
                    .hasSize((int)
                            keys.stream().filter(key -> key.startsWith(prefix)).count())
                    .containsOnlyOnce(false)
                    .endsWith(false);
        }
    }

    @Test
    void aBackupHasNoDeletedValueAfterACompaction() {
        replica.put("a", "hunter2");
        replica.transact(Transactions.delete(bytes("a")), putOf("b"));
        assertThat(backup()).contains("hunter2");

        assertThat(replica.apply(Commands.compact(2)).getRevision()).isEqualTo(3);

        assertThat(backup()).doesNotContain("hunter2");
        assertThatThrownBy(() -> replica.store.view(1)).isInstanceOf(RevisionException.class);
        assertThat(replica.restored().keys()).containsExactly("b");
    }

    private String backup() {
        return replica.store
                .backup()
                .map(ByteString::copyFrom)
                .reduce(ByteString::concat)
                .blockOptional()
                .orElseThrow()
                .toStringUtf8();
    }

    private void setSmallestQuota() {
        replica.apply(
                Commands.set(SettingsChange.newBuilder().setQuotaBytes(1 << 20).build()));
    }
}
