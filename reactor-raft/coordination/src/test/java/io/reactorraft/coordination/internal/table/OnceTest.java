package io.reactorraft.coordination.internal.table;

import static io.reactorraft.coordination.internal.table.TestTables.await;
import static io.reactorraft.coordination.internal.table.TestTables.complete;
import static io.reactorraft.coordination.internal.table.TestTables.refused;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.Codec;
import io.reactorraft.RaftException.Rejected;
import io.reactorraft.coordination.internal.rows.Keyspace;
import io.reactorraft.coordination.internal.rows.Stored;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.RowSnapshot;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.RowWrite;
import io.reactorraft.coordination.proto.StoredOnce;
import io.reactorraft.coordination.proto.TableBatch;
import io.reactorraft.coordination.proto.TableCommand;
import io.reactorraft.coordination.proto.TableTransaction;
import io.reactorraft.coordination.table.RowCodec;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** Each caller has its own idempotency keys, and shares them with release 0.8. The JSON module tests requests whose class changes. */
class OnceTest {

    /** What release 0.8 stores for the request {@code "request"}. */
    private static final long FORMER_HASH = -3211167760460613340L;

    private static final byte[] BARE_ROW = Keyspace.ONCE.key("key");

    @AutoClose
    private final TestTables group = new TestTables();

    private final Tables tables = group.tables;

    private Mono<String> once(String caller, @Nullable String key, String request, String result) {
        return tables.once(caller, key, request, String.class, _ -> result);
    }

    private RowSnapshot rows() {
        return await(group.node
                .part(CoordinationState.class)
                .read(state -> state.rows().snapshot()));
    }

    private StoredOnce bareRecord() {
        return Stored.parse(
                StoredOnce.parser(),
                Objects.requireNonNull(rows().tree().get(BARE_ROW)).value());
    }

    /** Writes the row of the bare key past {@link Once}, or removes it. */
    private void setBareRow(@Nullable StoredOnce record) {
        complete(group.numbers.put(1, 1L)); // the first write begins the epoch
        RowWrite.Builder write = RowWrite.newBuilder().setKey(ByteString.copyFrom(BARE_ROW));
        if (record != null) {
            write.setValue(record.toByteString());
        }
        TableBatch.Builder batch = TableBatch.newBuilder()
                .setEpoch(rows().epoch())
                .setQuotaBytes(64 << 20)
                .addTransactions(TableTransaction.newBuilder().addWrites(write));
        complete(group.node
                .part(CoordinationState.class)
                .propose(Command.newBuilder()
                        .setTables(TableCommand.newBuilder().setBatch(batch))
                        .build()));
    }

    private static StoredOnce ofFormerRelease() {
        return StoredOnce.newBuilder()
                .setRequestHash(FORMER_HASH)
                .setResult(ByteString.copyFromUtf8("former"))
                .build();
    }

    @Test
    void nobodyGetsAnotherCallersResultOrRefusal() {
        assertThat(await(once("ada", "key", "request", "of ada"))).isEqualTo("of ada");
        assertThat(await(once("bob", "key", "request", "of bob"))).isEqualTo("of bob");
        assertThat(await(once("eve", "key", "other", "of eve"))).isEqualTo("of eve");
        assertThat(await(once("bo", "bkey", "request", "of bo"))).isEqualTo("of bo");

        assertThat(await(once("ada", "key", "request", "again"))).isEqualTo("of ada");
        assertThat(await(once("bob", "key", "request", "again"))).isEqualTo("of bob");
        refused(once("bob", "key", "other", "again"), Rejected.class, "another request");
    }

    @Test
    void aSecondCallersResultOutlivesThatOfTheFirst() {
        complete(once("ada", "key", "request", "of ada").then(once("bob", "key", "request", "of bob")));
        setBareRow(null);

        assertThat(await(once("bob", "key", "request", "again"))).isEqualTo("of bob");
    }

    @Test
    void theFormerReleaseFindsTheResultUnderItsKeyAndHash() {
        complete(once("ada", "key", "request", "former"));

        assertThat(bareRecord().toBuilder()
                        .clearCallerHash()
                        .clearPropertyHashes()
                        .build())
                .isEqualTo(ofFormerRelease());
    }

    @Test
    void aResultOfTheFormerReleaseIsJudgedByItsRequest() {
        setBareRow(ofFormerRelease());

        assertThat(await(once("ada", "key", "request", "again"))).isEqualTo("former");
        refused(once("ada", "key", "other", "again"), Rejected.class, "another request");
    }

    @Test
    void aResultOfTheFormerReleaseIsFoundByAnEarlierFormOfItsRequest() {
        setBareRow(ofFormerRelease());
        Tables later = group.instance(TableSettings.DEFAULTS.withCodec(String.class, new WithDefault()));

        assertThat(await(later.once("ada", "key", "request in EUR", String.class, _ -> "again")))
                .isEqualTo("former");
        refused(later.once("ada", "key", "request in CHF", String.class, _ -> "again"), Rejected.class, "another");
    }

    @Test
    void aCollisionOfTheFormerHashIsNoRetry() {
        complete(once("ada", "key", "other", "first"));
        setBareRow(bareRecord().toBuilder().setRequestHash(FORMER_HASH).build());

        refused(once("ada", "key", "request", "again"), Rejected.class, "another request");
    }

    @Test
    void aCallWithoutAKeyFailsWhereACallWithOneDoes() {
        for (String key : Arrays.asList("key", null)) {
            refused(once("", key, "request", "result"), Rejected.class, "a caller has 1 to 512 characters");
            refused(once("a".repeat(513), key, "request", "result"), Rejected.class, "a caller has 1 to 512");
            refused(tables.once("ada", key, 1.0, Long.class, _ -> 1L), IllegalArgumentException.class, "no codec");
            refused(tables.once("ada", key, 1L, Double.class, _ -> 1.0), IllegalArgumentException.class, "no codec");
        }
    }

    @Test
    void theLongestCallerAndKeyFit() {
        String longest = "€".repeat(512);
        complete(once("ada", longest, "request", "of ada").then(once(longest, longest, "request", "first")));

        assertThat(await(once(longest, longest, "request", "again"))).isEqualTo("first");
    }

    @Test
    void theHashesOfARequestAreBounded() {
        assertThat(hashesOf(RequestHashes.MAX_PROPERTIES).size()).isEqualTo(20 + 8 * RequestHashes.MAX_PROPERTIES);
        assertThat(hashesOf(RequestHashes.MAX_PROPERTIES + 1).size()).isEqualTo(16);
    }

    private static ByteString hashesOf(int properties) {
        Map<String, ByteBuffer> values = IntStream.range(0, properties)
                .boxed()
                .collect(Collectors.toMap(String::valueOf, _ -> ByteBuffer.allocate(1)));
        return new RequestHashes("Pay", ByteString.EMPTY, values).encode();
    }

    /** The codec of a class that has gained a currency, which is EUR by default. */
    private record WithDefault() implements RowCodec<String> {

        @Override
        public ByteBuffer encode(String value) {
            return Codec.utf8().encode(value);
        }

        @Override
        public String decode(ByteBuffer bytes) {
            return Codec.utf8().decode(bytes);
        }

        @Override
        public Stream<ByteBuffer> earlierForms(String request) {
            return Stream.of(encode(request.replace(" in EUR", "")));
        }

        @Override
        public String shape() {
            return "";
        }

        @Override
        public List<String> lossesFrom(String earlier) {
            return List.of();
        }

        @Override
        public LaterRows<String> later(String shape) {
            throw new UnsupportedOperationException("a request has no shape");
        }
    }
}
