package io.reactorraft.internal.catchup;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.internal.state.ReplicatedState.Captured;
import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** Whatever a transport does, a store's capture is read once, and is released on a thread that may block. */
class ReadOnceTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    private final CompletableFuture<Boolean> releasedWhereItMayBlock = new CompletableFuture<>();
    private final Flux<ByteBuffer> store = Flux.just(ByteBuffer.allocate(1))
            .concatWith(Flux.never())
            .doOnCancel(() -> releasedWhereItMayBlock.complete(!Schedulers.isInNonBlockingThread()));

    @Test
    void aSecondSubscriptionFails() {
        StepVerifier.create(lend(content -> content.next().then(content.then())))
                .expectErrorSatisfies(cut -> assertThat(cut).hasMessageContaining("read only once"))
                .verify(SOON);

        assertReleased();
    }

    @Test
    void aTransportThatNeverSubscribesReleasesTheCapture() {
        StepVerifier.create(lend(content -> Mono.empty())).expectComplete().verify(SOON);

        assertReleased();
    }

    @Test
    void aTransportThatNeverCancelsReleasesTheCaptureAndGetsNoEnd() {
        CompletableFuture<Void> reading = new CompletableFuture<>();

        lend(content -> Mono.create(sink -> content.subscribe(
                        first -> sink.success(), reading::completeExceptionally, () -> reading.complete(null))))
                .block(SOON);

        assertReleased();
        assertThat(reading).failsWithin(SOON).withThrowableThat().withMessageContaining("was cut");
    }

    private Mono<Void> lend(Function<Flux<ByteBuffer>, Mono<Void>> transport) {
        return ReadOnce.lend(
                new Captured(SnapshotMetadata.getDefaultInstance(), store, 0), RaftSchedulers.timers(), transport);
    }

    private void assertReleased() {
        assertThat(releasedWhereItMayBlock).succeedsWithin(SOON).isEqualTo(true);
    }
}
