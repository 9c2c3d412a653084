package io.reactorraft.rsocket.internal.frames;

import static io.reactorraft.rsocket.internal.frames.RecentChunks.MAX_RECENT_BYTES;
import static io.reactorraft.rsocket.internal.frames.RecentChunks.MAX_RECENT_CHUNKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.rsocket.fixtures.SocketPair;
import io.reactorraft.rsocket.internal.frames.RecentChunks.Ring;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;
import reactor.test.publisher.PublisherProbe;
import reactor.test.publisher.TestPublisher;

class RecentChunksTest {
    private static final Flux<ByteBuffer> ENDLESS =
            Flux.range(0, Integer.MAX_VALUE).map(i -> ByteBuffer.allocate(Chunk.FULL_BYTES));

    private final RecentChunks recent = new RecentChunks();

    @Test
    void aLaterConnectionGetsTheKeptChunksAndThenTheRestFromOneSubscription() {
        PublisherProbe<ByteBuffer> content = PublisherProbe.of(ENDLESS.take(5));
        Ring ring = ring(content.flux());

        assertThat(numbers(ring.from(0).take(3))).containsExactly(0L, 1L, 2L);
        assertThat(numbers(ring.from(1))).containsExactly(1L, 2L, 3L, 4L, 5L);
        assertThat(numbers(ring.from(5))).as("the end alone").containsExactly(5L);

        assertThat(content.subscribeCount()).isOne();
    }

    @Test
    void aChunkThatComesBetweenTwoConnectionsIsNotLost() {
        TestPublisher<ByteBuffer> content = TestPublisher.create();
        Ring ring = ring(content.flux());
        ring.from(0).subscribe().dispose();

        content.emit(ByteBuffer.allocate(Chunk.FULL_BYTES));

        assertThat(numbers(ring.from(0))).containsExactly(0L, 1L);
    }

    @Test
    void anErrorThatComesBetweenTwoConnectionsIsNotLost() {
        TestPublisher<ByteBuffer> content = TestPublisher.create();
        Ring ring = ring(content.flux());
        ring.from(0).subscribe().dispose();

        content.error(new IllegalStateException("damaged"));

        assertThatThrownBy(() -> numbers(ring.from(0))).hasMessage("damaged");
    }

    @Test
    void aChunkOutsideTheRingFailsTheTransfer() {
        Ring ring = ring(ENDLESS.take(199));
        numbers(ring.from(0));

        assertThat(numbers(ring.from(200 - MAX_RECENT_CHUNKS))).hasSizeGreaterThan(Credits.MAX_WINDOW);
        assertThatThrownBy(() -> numbers(ring.from(63)))
                .hasMessage("the receiver needs chunk 63, but only the 136 chunks before chunk 200 are kept,"
                        + " and the state cannot be read again");
        assertThatThrownBy(() -> numbers(ring.from(201))).hasMessageContaining("needs chunk 201");
    }

    @Test
    void theRingsShareOneLimitAndARingThatIsClosedLeavesItsShareToOthers() {
        int share = MAX_RECENT_BYTES / 8 / Chunk.FULL_BYTES;
        List<Ring> rings =
                Stream.generate(() -> ring(ENDLESS.take(199))).limit(8).toList();
        rings.forEach(ring -> numbers(ring.from(0)));

        for (Ring ring : rings) {
            assertThat(numbers(ring.from(200 - share + 2))).isNotEmpty();
            assertThatThrownBy(() -> numbers(ring.from(200 - share - 2))).hasMessageContaining("are kept");
        }
        rings.forEach(Ring::close);
        Ring alone = ring(ENDLESS.take(199));
        numbers(alone.from(0));

        assertThat(numbers(alone.from(200 - MAX_RECENT_CHUNKS))).hasSize(MAX_RECENT_CHUNKS);
    }

    @Test
    void theContentIsReadOnlyAsFastAsChunksAreAskedForAndIsCancelledByTheClose() {
        AtomicInteger read = new AtomicInteger();
        PublisherProbe<ByteBuffer> content = PublisherProbe.of(ENDLESS.doOnNext(buffer -> read.incrementAndGet()));
        Ring ring = ring(content.flux());
        content.assertWasNotSubscribed();

        StepVerifier.create(ring.from(0), 3).expectNextCount(3).thenCancel().verify(SocketPair.SOON);
        content.assertWasNotCancelled();
        ring.close();

        assertThat(read).hasValueBetween(3, 6);
        content.assertWasCancelled();
    }

    @Test
    void aClosedRingDoesNotSubscribeToItsContent() {
        PublisherProbe<ByteBuffer> content = PublisherProbe.of(ENDLESS);
        Ring ring = ring(content.flux());

        ring.close();
        ring.from(0).subscribe().dispose();

        content.assertWasNotSubscribed();
    }

    @Test
    void chunksDoNotPileUpInAConnectionThatIsNotReadWhateverTheCredits() {
        try (SocketPair pair = new SocketPair()) {
            FrameConnection near = pair.near();
            Flux<Long> backlogs = Chunk.paced(ring(ENDLESS.take(400)).from(0), near)
                    .map(chunk -> {
                        near.sendFrame(
                                1, SocketPair.frame(1, new byte[chunk.getData().remaining()]));
                        return near.backlogBytes();
                    });

            StepVerifier.create(backlogs.reduce(Math::max))
                    .then(() -> pair.far().receive().subscribe())
                    .assertNext(most -> assertThat(most).isLessThan(FrameConnection.CONGESTED_BYTES + Chunk.MAX_BYTES))
                    .expectComplete()
                    .verify(SocketPair.SOON);
        }
    }

    private Ring ring(Flux<ByteBuffer> content) {
        return recent.ring(Chunk.chunks(content, 0, 1 << 20));
    }

    private static List<Long> numbers(Flux<byte[]> chunks) {
        return Objects.requireNonNull(
                chunks.map(bytes -> Chunk.decode(ByteBuffer.wrap(bytes)).number())
                        .collectList()
                        .block(SocketPair.SOON));
    }
}
