package io.reactorraft.server.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.reactorraft.RaftException;
import io.reactorraft.server.api.Problem;
import io.reactorraft.server.store.ClientBytes;
import io.reactorraft.server.store.KeyValueStore;
import io.reactorraft.server.store.Watches;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

/** An election does not end a watch, and ten seconds without a leader do. */
class WatchCheckTest {
    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final Watches watches = new Watches(new KeyValueStore(), time, ClientBytes.ofProcess());

    private Mono<Long> answer = Mono.just(1L);
    private int reads;

    @BeforeEach
    void check() {
        new WatchCheck(Mono.defer(() -> answer).doFirst(() -> reads++), watches, time)
                .run()
                .subscribe();
    }

    private CompletableFuture<Void> watch() {
        return watches.watch(ByteString.EMPTY, 0, this, Watches.Delivery.COPIED)
                .then()
                .toFuture();
    }

    private void pass(int seconds) {
        time.advanceTimeBy(Duration.ofSeconds(seconds));
    }

    @Test
    void aMemberWithoutWatchesReadsNothing() {
        pass(60);

        assertThat(reads).isZero();
    }

    @Test
    void electionsEndNoWatch() {
        CompletableFuture<Void> watch = watch();
        for (int election = 0; election < 5; election++) {
            answer = Mono.never();
            pass(9);
            answer = Mono.just(1L);
            pass(1);
        }

        assertThat(watch).isNotDone();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void watchesEndUntilTheMemberHasCaughtUpAgain(boolean hangs) {
        CompletableFuture<Void> first = watch();
        answer = hangs ? Mono.never() : Mono.error(new RaftException.NotLeader("nobody leads", null));
        pass(10);
        assertThat(first).isNotDone();
        pass(1);
        assertThatThrownBy(() -> first.getNow(null))
                .hasCauseInstanceOf(Problem.class)
                .hasMessageContaining("not current");

        pass(60);
        CompletableFuture<Void> second = watch();
        pass(1);
        assertThat(second).isCompletedExceptionally();

        answer = Mono.just(1L);
        pass(1);
        CompletableFuture<Void> third = watch();
        pass(60);
        assertThat(third).isNotDone();
    }
}
