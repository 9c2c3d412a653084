package io.reactorraft.coordination.internal.serving;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Consistency;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.internal.replica.Group;
import io.reactorraft.coordination.internal.serving.ClientSessions.Kind;
import io.reactorraft.coordination.internal.serving.ClientSessions.Request;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.internal.state.Results;
import io.reactorraft.coordination.internal.threads.Workers;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Result;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** Waiting clients share one series of reads, and come and go on different threads. */
@Tag("slow")
class WaitersRaceTest {
    /** Some one in 10,000 waits meets the race. */
    private static final int WAITS = 50_000;

    private final ClientSessions sessions = new GroupSessions(new AllWait(), Workers.start("one"));
    private final Set<String> errors = ConcurrentHashMap.newKeySet();

    @Test
    void aWaiterThatLeavesDoesNotFailOneThatArrives() {
        CompletableFuture<Void> other = CompletableFuture.runAsync(() -> comeAndGo(1));
        comeAndGo(2);
        other.join();

        assertThat(errors).isEmpty();
    }

    private void comeAndGo(long session) {
        for (int number = 1; number <= WAITS; number++) {
            sessions.take(new Request(Kind.LOCK, "stock", session, number), Duration.ofHours(1))
                    // The member's own verdict, if this machine stands still for long.
                    .onErrorComplete(RaftException.OutcomeUnknown.class)
                    .subscribe(answer -> {}, error -> errors.add(error.toString()))
                    .dispose();
        }
    }

    /** Puts each request into a queue, and grants none. */
    private static final class AllWait implements Group {
        @Override
        public String id() {
            return "one";
        }

        @Override
        public Mono<Void> ready() {
            return Mono.never();
        }

        @Override
        public Mono<Void> ended() {
            return Mono.never();
        }

        @Override
        public boolean leads() {
            return false;
        }

        @Override
        public void beforeStop(Supplier<Mono<Void>> work) {}

        @Override
        public Mono<Result> propose(Command command) {
            return Mono.just(Results.answer(Result.Outcome.WAITING, 0));
        }

        @Override
        public <T> Mono<T> read(Consistency consistency, Function<CoordinationState, ? extends @Nullable T> query) {
            return Mono.empty();
        }
    }
}
