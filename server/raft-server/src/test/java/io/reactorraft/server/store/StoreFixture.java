package io.reactorraft.server.store;

import com.google.protobuf.ByteString;
import io.reactorraft.Committed;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.internal.store.Owners;
import io.reactorraft.coordination.internal.store.Transactions;
import io.reactorraft.coordination.internal.store.proto.Check;
import io.reactorraft.coordination.internal.store.proto.Command;
import io.reactorraft.coordination.internal.store.proto.HashReport;
import io.reactorraft.coordination.internal.store.proto.HashRequest;
import io.reactorraft.coordination.internal.store.proto.KeyTransaction;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.coordination.internal.store.proto.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A store that is applied to by hand, at a time of the test's own. */
final class StoreFixture {

    static final Duration SOON = Duration.ofSeconds(60);

    final KeyValueStore store = new KeyValueStore();
    long index;
    long now = 1_700_000_000_000L;

    Result apply(Command command) {
        return store.apply(new Committed<>(2, ++index, Instant.ofEpochMilli(now), 1, command));
    }

    Result put(String key, String value) {
        return apply(Commands.put(Key.of(key), ByteString.copyFromUtf8(value), Commands.always()));
    }

    Result delete(String key) {
        return apply(Commands.delete(Key.of(key), Commands.always()));
    }

    /** Goes on with a copy that came out of a snapshot. */
    StoreFixture restored() {
        StoreFixture copy = new StoreFixture();
        copy.store.restore(store.snapshot()).block(SOON);
        copy.index = index;
        copy.now = now;
        return copy;
    }

    /** A command of servers up to release 0.8. */
    static Command hashRequest() {
        return Command.newBuilder()
                .setHashRequest(HashRequest.getDefaultInstance())
                .build();
    }

    /** As well. */
    static Command hashReport(String member, long index, long hash) {
        return Command.newBuilder()
                .setHashReport(HashReport.newBuilder()
                        .setMember(member)
                        .setIndex(index)
                        .setHash(hash))
                .build();
    }

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    static Step.Builder putOf(String key) {
        return Transactions.put(bytes(key), bytes("v"));
    }

    static Command transaction(List<Check> checks, Stream<Step.Builder> steps) {
        return Commands.transaction(KeyTransaction.newBuilder()
                .addAllChecks(checks)
                .addAllSteps(steps.map(Step.Builder::build).toList())
                .build());
    }

    Result transact(Step.Builder... steps) {
        return apply(transaction(List.of(), Stream.of(steps)));
    }

    /** Puts so many keys under the prefix in one transaction. */
    Result fill(String prefix, int count, UnaryOperator<Step.Builder> lifetime) {
        return apply(transaction(
                List.of(), IntStream.range(0, count).mapToObj(i -> lifetime.apply(putOf(prefix + i)))));
    }

    List<String> keys() {
        return store.view().range(ByteString.EMPTY, null, Integer.MAX_VALUE, Long.MAX_VALUE).entries().stream()
                .map(entry -> entry.key().toStringUtf8())
                .toList();
    }

    /** The sessions up to 9 live, and nobody holds a lock. */
    StoreFixture withSessions() {
        store.consult(new Owners() {
            @Override
            public boolean lives(long session) {
                return session < 10;
            }

            @Override
            public boolean holds(String name, long fence) {
                return false;
            }
        });
        return this;
    }
}
