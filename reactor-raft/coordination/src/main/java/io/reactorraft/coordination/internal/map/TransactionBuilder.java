package io.reactorraft.coordination.internal.map;

import com.google.protobuf.ByteString;
import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.Grant;
import io.reactorraft.coordination.Transaction;
import io.reactorraft.coordination.TransactionResult;
import io.reactorraft.coordination.internal.backend.EncodingQueue;
import io.reactorraft.coordination.internal.backend.KeyWriter;
import io.reactorraft.coordination.internal.store.Commands;
import io.reactorraft.coordination.internal.store.Key;
import io.reactorraft.coordination.internal.store.Transactions;
import io.reactorraft.coordination.internal.store.proto.Check;
import io.reactorraft.coordination.internal.store.proto.KeyTransaction;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.coordination.internal.store.proto.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/** Collects a transaction. Values are encoded at each subscription, as those of a put are, so every mistake is an error of the commit. */
public final class TransactionBuilder<V> implements Transaction<V> {
    private final Codec<V> codec;
    private final KeyWriter writer;
    private final EncodingQueue queue;
    private final List<Consumer<KeyTransaction.Builder>> parts = new ArrayList<>();

    public TransactionBuilder(Codec<V> codec, KeyWriter writer, EncodingQueue queue) {
        this.codec = codec;
        this.writer = writer;
        this.queue = queue;
    }

    @Override
    public Transaction<V> ifHeld(Grant grant) {
        return check(() -> Transactions.held(grant.name(), grant.fence()));
    }

    @Override
    public Transaction<V> ifRevision(String key, long revision) {
        if (revision < 0) {
            throw new IllegalArgumentException("the revision must be at least 0, got " + revision);
        }
        return check(() -> Transactions.hasRevision(bytesOf(key), revision));
    }

    @Override
    public Transaction<V> ifAbsent(String key) {
        return ifRevision(key, 0);
    }

    @Override
    public Transaction<V> ifPresent(String key) {
        return check(() -> Transactions.check(bytesOf(key), Commands.present()));
    }

    @Override
    public Transaction<V> put(String key, V value) {
        return step(() -> encodePut(key, value, codec));
    }

    @Override
    public Transaction<V> put(String key, V value, Duration timeToLive) {
        return step(
                () -> encodePut(key, value, codec).setTtlMillis(accepted(() -> Transactions.ttlMillis(timeToLive))));
    }

    @Override
    public Transaction<V> putKeepingLifetime(String key, V value) {
        return step(() -> encodePut(key, value, codec).setKeep(true));
    }

    @Override
    public Transaction<V> delete(String key) {
        return step(() -> Transactions.delete(bytesOf(key)));
    }

    @Override
    public Transaction<V> deletePrefix(String prefix) {
        return step(() -> Transactions.deletePrefix(bytesOf(prefix)));
    }

    private Transaction<V> check(Supplier<Check> check) {
        parts.add(transaction -> transaction.addChecks(check.get()));
        return this;
    }

    private Transaction<V> step(Supplier<Step.Builder> step) {
        parts.add(transaction -> transaction.addSteps(step.get()));
        return this;
    }

    static <V> Step.Builder encodePut(String key, V value, Codec<V> codec) {
        return Transactions.put(bytesOf(key), ByteString.copyFrom(codec.encode(value)));
    }

    private static ByteString bytesOf(String key) {
        return accepted(() -> Key.encoded(key, "a key"));
    }

    private static <T> T accepted(Supplier<T> checked) {
        try {
            return checked.get();
        } catch (IllegalArgumentException wrong) {
            throw new RaftException.Rejected(String.valueOf(wrong.getMessage()));
        }
    }

    @Override
    public Mono<TransactionResult> commit() {
        List<Consumer<KeyTransaction.Builder>> soFar = List.copyOf(parts);
        return queue.inOrder(Mono.defer(() -> writer.commit(build(soFar)))).map(TransactionBuilder::resultOf);
    }

    private static KeyTransaction build(List<Consumer<KeyTransaction.Builder>> parts) {
        KeyTransaction.Builder builder = KeyTransaction.newBuilder();
        parts.forEach(part -> part.accept(builder));
        KeyTransaction transaction = Transactions.build(builder);
        String contradiction = Transactions.contradiction(transaction);
        if (contradiction != null) {
            throw new RaftException.Rejected(contradiction);
        }
        return transaction;
    }

    private static TransactionResult resultOf(Result result) {
        boolean applied = result.getOutcome() == Result.Outcome.DONE;
        return new TransactionResult(applied, result.getRevision(), applied ? -1 : result.getCheck());
    }
}
