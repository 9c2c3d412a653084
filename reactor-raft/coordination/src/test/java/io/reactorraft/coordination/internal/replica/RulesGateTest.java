package io.reactorraft.coordination.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.reactorraft.Committed;
import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.FollowingGroup;
import io.reactorraft.coordination.VirtualGroup;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.store.Transactions;
import io.reactorraft.coordination.internal.store.proto.KeyTransaction;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.KeyCommand;
import io.reactorraft.coordination.proto.Result;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

class RulesGateTest {
    private static final KeyCommand.Builder PUT = KeyCommand.newBuilder()
            .setTransaction(KeyTransaction.newBuilder()
                    .addSteps(Transactions.put(ByteString.copyFromUtf8("m\0a"), ByteString.EMPTY)));

    private final VirtualGroup time = new VirtualGroup();
    private final CoordinationState state = new CoordinationState();
    private Map<String, OptionalInt> peers = Map.of("new", OptionalInt.of(5));
    private int version = 2;
    private final RulesGate rules = new RulesGate(
            new FollowingGroup() {
                @Override
                public <T> Mono<T> read(
                        Consistency consistency, Function<CoordinationState, ? extends @Nullable T> query) {
                    return Mono.fromSupplier(() -> query.apply(state));
                }

                @Override
                public Mono<Result> propose(Command command) {
                    return Mono.fromSupplier(() -> state.apply(new Committed<>(1, 1, Instant.EPOCH, version, command)));
                }

                @Override
                public Mono<Map<String, OptionalInt>> versionsOfPeers() {
                    return Mono.just(peers);
                }
            },
            time.workers());

    @Test
    void aTransactionWaitsUntilTheLeaderHasRaisedTheVersion() {
        CompletableFuture<?> answer = rules.propose(PUT).toFuture();
        time.pass(Duration.ofSeconds(1));
        assertThat(answer).isNotDone();

        version = 5;
        time.pass(Duration.ofSeconds(1));

        assertThat(answer).isCompleted();
        assertThat(state.entries().size()).isEqualTo(1);
    }

    @Test
    void aSilentMemberIsNamedAndALaterTrySucceeds() {
        peers = Map.of("away", OptionalInt.empty());
        assertThatThrownBy(() -> propose().getNow(null))
                .cause()
                .isInstanceOf(RaftException.Overloaded.class)
                .hasMessageEndingWith("have not answered: away");

        version = 5;
        assertThat(propose()).isCompleted();
    }

    @Test
    void onceTheVersionIsInForceNobodyWaitsForASilentMember() {
        version = 5;
        peers = Map.of("away", OptionalInt.empty());

        assertThat(rules.agree().toFuture()).isCompleted();
    }

    private CompletableFuture<?> propose() {
        CompletableFuture<?> answer = rules.propose(PUT).toFuture();
        time.pass(Duration.ofSeconds(3));
        return answer;
    }
}
