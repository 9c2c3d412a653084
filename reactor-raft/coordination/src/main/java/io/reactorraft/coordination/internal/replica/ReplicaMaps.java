package io.reactorraft.coordination.internal.replica;

import com.google.protobuf.ByteString;
import io.reactorraft.Consistency;
import io.reactorraft.coordination.internal.backend.KeyState;
import io.reactorraft.coordination.internal.backend.MapStore;
import io.reactorraft.coordination.internal.backend.MapUpdate;
import io.reactorraft.coordination.internal.store.SortedTree;
import io.reactorraft.coordination.internal.store.Versioned;
import io.reactorraft.coordination.internal.store.proto.KeyTransaction;
import io.reactorraft.coordination.internal.store.proto.Result;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.KeyCommand;
import io.reactorraft.coordination.proto.Put;
import io.reactorraft.coordination.proto.Result.Outcome;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The shared maps in the replica of this process. */
record ReplicaMaps(Group group, Views views, MapFeeds feeds, RulesGate gate) implements MapStore {
    @Override
    public Mono<Found> get(String key) {
        ByteString bytes = ByteString.copyFromUtf8(key);
        return group.read(Consistency.LINEARIZABLE, state -> {
            Versioned value = state.entries().get(bytes.toByteArray());
            return value == null ? null : new Found(value, value.lifetime() != null);
        });
    }

    @Override
    public Mono<Long> put(String key, @Nullable ByteString value, @Nullable Long revision) {
        Put.Builder put = Put.newBuilder().setKey(key);
        if (value != null) {
            put.setValue(value);
        }
        if (revision != null) {
            put.setRevision(revision);
        }
        return group.propose(Command.newBuilder().setPut(put).build())
                .filter(result -> result.getOutcome() != Outcome.CHANGED)
                .map(result -> result.getNumber());
    }

    @Override
    public Mono<Result> commit(KeyTransaction transaction) {
        return gate.propose(KeyCommand.newBuilder().setTransaction(transaction)).map(result -> result.getKeys());
    }

    @Override
    public Flux<KeyState> statesAfter(String key, long revision) {
        return feeds.statesAfter(key, revision);
    }

    @Override
    public Flux<SortedTree> follow(String prefix) {
        return views.ofMap(prefix);
    }

    @Override
    public Flux<MapUpdate> updates(String prefix) {
        return feeds.of(prefix);
    }
}
