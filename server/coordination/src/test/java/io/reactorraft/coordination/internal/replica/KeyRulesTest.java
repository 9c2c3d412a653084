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
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.KeyCommand;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.coordination.store.Transactions;
import io.reactorraft.coordination.store.proto.KeyTransaction;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

class KeyRulesTest {
    private static final KeyCommand.Builder PUT = KeyCommand.newBuilder()
            .setTransaction(KeyTransaction.newBuilder()
                    .addSteps(Transactions.put(ByteString.copyFromUtf8("m\0a"), ByteString.EMPTY)));

    private final VirtualGroup time = new VirtualGroup();
    private final CoordinationState state = new CoordinationState();
    private Holdup holdup = new Holdup(List.of(), List.of());
    private int version = 2;
    private final KeyRules rules = new KeyRules(
            new FollowingGroup() {
                @Override
                public <T> Mono<T> read(
                        Consistency consistency, Function<CoordinationState, ? extends @Nullable T> query) {
                    return Mono.fromSupplier(() -> query.apply(state));
                }

                @Override
                public Mono<Result> propose(Command command) {
                    return Mono.fromSupplier(() -> {
                        if (holdup.earlier().isEmpty() && holdup.silent().isEmpty()) {
                            version = Math.max(version, state.wantedVersion());
                        }
                        return state.apply(new Committed<>(1, 1, Instant.EPOCH, version, command));
                    });
                }

                @Override
                public Holdup holdup() {
                    return holdup;
                }
            },
            time.workers());

    @Test
    void theFirstTransactionTakesTheGroupToVersionFive() {
        assertThat(state.wantedVersion()).isEqualTo(2);

        assertThat(propose()).isCompleted();

        assertThat(version).isEqualTo(5);
        assertThat(state.entries().size()).isEqualTo(1);
    }

    @Test
    void besideAnEarlierReleaseATransactionIsRejectedAndLeavesNoWish() {
        holdup = new Holdup(List.of("old"), List.of("away"));

        assertThatThrownBy(() -> propose().getNow(null))
                .cause()
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageEndingWith("an earlier release: old");

        assertThat(state.wantedVersion()).isEqualTo(2);
        assertThat(state.hash()).isZero();
    }

    @Test
    void aSilentMemberIsNamedAndALaterTrySucceeds() {
        holdup = new Holdup(List.of(), List.of("away"));
        assertThatThrownBy(() -> propose().getNow(null))
                .cause()
                .isInstanceOf(RaftException.Overloaded.class)
                .hasMessageEndingWith("have not answered: away");

        holdup = new Holdup(List.of(), List.of());
        assertThat(propose()).isCompleted();
    }

    @Test
    void aCancelledCallerLeavesNoWish() {
        holdup = new Holdup(List.of("old"), List.of());
        rules.propose(PUT).subscribe().dispose();
        assertThat(state.wantedVersion()).isEqualTo(5);

        time.pass(Duration.ofSeconds(3));

        assertThat(state.wantedVersion()).isEqualTo(2);
    }

    private CompletableFuture<?> propose() {
        CompletableFuture<?> answer = rules.propose(PUT).toFuture();
        time.pass(Duration.ofSeconds(3));
        return answer;
    }
}
