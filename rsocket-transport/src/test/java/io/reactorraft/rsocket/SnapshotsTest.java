package io.reactorraft.rsocket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.proto.SnapshotMetadata;
import io.reactorraft.rsocket.fixtures.LogCapture;
import io.reactorraft.rsocket.fixtures.TcpProxy;
import io.reactorraft.rsocket.internal.frames.Chunk;
import io.reactorraft.rsocket.internal.frames.Credits;
import io.reactorraft.rsocket.internal.frames.HostilePeerException;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.Transport.BusyException;
import io.reactorraft.spi.internal.RaftSchedulers;
import io.reactorraft.testkit.TransportNode;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;
import reactor.test.publisher.PublisherProbe;

@Tag("campaign")
class SnapshotsTest {

    private static final SnapshotMetadata SNAPSHOT = SnapshotMetadata.newBuilder()
            .setGroupId(TransportNode.GROUP)
            .setIndex(42)
            .build();

    private final Cluster cluster = new Cluster(Cluster.PATIENT.withMaxMessageBytes(2 << 20));
    private final Cluster hasty =
            new Cluster(Cluster.PATIENT.withMaxMessageBytes(2 << 20).withSnapshotStallTimeout(Duration.ofSeconds(3)));
    private TransportNode a = cluster.start("a");
    private TransportNode b = cluster.start("b");

    @AfterEach
    void closeAll() {
        hasty.close();
        cluster.close();
    }

    /** From now on both soon give up a snapshot that does not move. */
    private void hurry() {
        a.transport().close().block(Cluster.SOON);
        b.transport().close().block(Cluster.SOON);
        a = hasty.start("a");
        b = hasty.start("b");
    }

    @Test
    void aSnapshotIsReadOnlyAsFastAsItIsMadeDurableAndMessagesPassItMeanwhile() {
        hurry();
        Cluster.introduce(a, b);
        AtomicInteger read = new AtomicInteger();
        Mono<Void> stalled = a.transport()
                .sendSnapshot("b", SNAPSHOT, Flux.range(0, 10_000).map(i -> {
                    read.incrementAndGet();
                    return ByteBuffer.allocate(Chunk.FULL_BYTES);
                }));
        b.ear().snapshotPacedBy(Mono.never());

        StepVerifier.create(stalled)
                .expectSubscription()
                .then(() -> {
                    b.await(
                            "has a first buffer",
                            node -> !node.ear().snapshotBuffers().isEmpty());
                    for (long index = 1; index <= 100; index++) {
                        a.send(b, index);
                    }
                    b.awaitHeard(100);
                })
                .expectErrorSatisfies(error -> assertThat(error)
                        .hasMessageContaining("the snapshot at index 42 did not reach 'b' at " + b.address())
                        .hasMessageContaining("nothing moved for 3000 ms"))
                .verify(Cluster.SOON);
        assertThat(read.get()).as("buffers read for a receiver that takes one").isLessThan(200);
    }

    @Test
    void aSnapshotDoesNotFailWhileAnythingMoves() {
        hurry();
        Cluster.introduce(a, b);
        Flux<ByteBuffer> slow = Flux.range(0, 12)
                .concatMap(i -> Mono.delay(Duration.ofMillis(300)).thenReturn(ByteBuffer.allocate(Chunk.FULL_BYTES)));

        a.transport()
                .sendSnapshot("b", SNAPSHOT, slow.doOnSubscribe(again -> b.ear().forget()))
                .retry(5) // a machine may stand still for as long
                .block(Cluster.SOON);

        assertThat(b.ear().snapshotBuffers()).hasSize(12);
    }

    @Test
    void aSnapshotIsGivenUpWhenItsSenderCancels() {
        Cluster.introduce(a, b);
        PublisherProbe<ByteBuffer> endless = PublisherProbe.of(
                Flux.just(ByteBuffer.allocate(Chunk.FULL_BYTES)).concatWith(Mono.never()));

        StepVerifier.create(a.transport().sendSnapshot("b", SNAPSHOT, endless.flux()))
                .then(() -> b.await(
                        "has a first buffer, on a second connection",
                        node -> !node.ear().snapshotBuffers().isEmpty()
                                && Cluster.inside(node).listener().openConnections() == 2))
                .thenCancel()
                .verify(Cluster.SOON);

        a.await("has stopped reading the snapshot", _ -> endless.wasCancelled());
        b.await(
                "has let go of its connection",
                node -> Cluster.inside(node).listener().openConnections() == 1);
        a.send(b, 1);
        b.awaitHeard(1);
    }

    @Test
    void aSnapshotBreaksWhenItsReceiverIsCutOff() {
        TcpProxy proxy = new TcpProxy(RSocketTransportTest.freeAddress());
        a = hasty.start("a");
        b = hasty.start(TransportNode.identity("b", proxy.address()), proxy.target())
                .reachedAt(proxy.address());
        Cluster.introduce(a, b);
        Flux<ByteBuffer> endless =
                Flux.just(ByteBuffer.allocate(Chunk.FULL_BYTES)).concatWith(Mono.never());

        StepVerifier.create(a.transport().sendSnapshot("b", SNAPSHOT, endless))
                .then(() -> b.await(
                        "has a first buffer",
                        node -> !node.ear().snapshotBuffers().isEmpty()))
                .then(proxy::cut)
                .expectError()
                .verify(Cluster.SOON);
        assertThatThrownBy(() ->
                        a.transport().sendSnapshot("b", SNAPSHOT, Flux.empty()).block(Cluster.SOON))
                .hasMessageContaining("'b'");
        proxy.close();
    }

    @Test
    void aSnapshotMayBeEmptyAndMustNotHaveABufferAboveTheLimit() {
        Cluster.introduce(a, b);

        a.transport().sendSnapshot("b", SNAPSHOT, Flux.empty()).block(Cluster.SOON);
        // Far above this cluster's maxMessageBytes: whatever a snapshot store holds must get to a follower.
        a.transport()
                .sendSnapshot("b", SNAPSHOT, Flux.just(ByteBuffer.allocate(17 << 20)))
                .block(Cluster.SOON);
        assertThatThrownBy(() -> a.transport()
                        .sendSnapshot("b", SNAPSHOT, Flux.just(ByteBuffer.allocate((64 << 20) + 1)))
                        .block(Cluster.SOON))
                .hasMessageContaining("67108864 are the limit");
    }

    @Test
    void aSnapshotOfAnUnknownGroupIsRefused() {
        Cluster.introduce(a, b);

        assertThatThrownBy(() -> a.transport()
                        .sendSnapshot(
                                "b",
                                SNAPSHOT.toBuilder().setGroupId("unknown").build(),
                                Flux.just(ByteBuffer.allocate(9)))
                        .block(Cluster.SOON))
                .hasMessageContaining("group 'unknown' does not run there");
    }

    @Test
    void aSnapshotGoesOnBehindTheLastChunkThatWasTakenWhenItsConnectionBreaks() {
        Cluster.introduce(a, b);
        int buffers = 400;
        AtomicInteger subscriptions = new AtomicInteger();
        Flux<ByteBuffer> content = Flux.defer(() -> {
            subscriptions.incrementAndGet();
            return Flux.range(0, buffers).map(i -> ByteBuffer.allocate(10_000).putInt(0, i));
        });
        for (int breakAt : new int[] {3, 150, 151, 390}) {
            b.ear().onSnapshotBuffer(breakAt, () -> Cluster.cutOff(b));
        }

        a.transport().sendSnapshot("b", SNAPSHOT, content).block(Cluster.SOON);

        assertThat(b.ear().snapshotBuffers())
                .extracting(buffer -> ByteBuffer.wrap(buffer).getInt())
                .containsExactlyElementsOf(IntStream.range(0, buffers).boxed().toList());
        assertThat(subscriptions).hasValueBetween(2, 5);
    }

    @Test
    void aStreamContinuesFromItsRecentChunksWhenItsConnectionBreaks() {
        Cluster.introduce(a, b);
        PublisherProbe<ByteBuffer> content = PublisherProbe.of(numbered(600).subscribeOn(RaftSchedulers.blocking()));
        for (int breakAt : new int[] {3, 200, 201, 400, 590}) {
            b.ear().onSnapshotBuffer(breakAt, () -> Cluster.cutOff(b));
        }

        a.transport().streamSnapshot("b", SNAPSHOT, content.flux()).block(Cluster.SOON);

        assertThat(b.ear().snapshotBuffers())
                .extracting(buffer -> ByteBuffer.wrap(buffer).getInt())
                .containsExactlyElementsOf(IntStream.range(0, 600).boxed().toList());
        assertThat(content.subscribeCount()).isOne();
    }

    @Test
    void aStreamFailsAndIsCancelledIfItsReceiverHasLostMoreThanTheRecentChunks() {
        Cluster.introduce(a, b);
        PublisherProbe<ByteBuffer> content = PublisherProbe.of(numbered(200).concatWith(Mono.never()));
        var sent = a.transport().streamSnapshot("b", SNAPSHOT, content.flux()).toFuture();
        b.await("has 200 buffers", node -> node.ear().snapshotBuffers().size() == 200);

        b.transport().close().block(Cluster.SOON);
        TransportNode again = cluster.start("b", b.address());

        assertThat(sent).failsWithin(Cluster.SOON).withThrowableThat().withMessageContaining("needs chunk 0");
        assertThat(again.ear().snapshotBuffers()).isEmpty();
        assertThat(content.subscribeCount()).isOne();
        content.assertWasCancelled();
    }

    @Test
    void aStreamWaitsForItsReceiverAndIsCancelledWhenItsTransportCloses() {
        Cluster.introduce(a, b);
        b.ear().snapshotPacedBy(Mono.never());
        AtomicInteger read = new AtomicInteger();
        PublisherProbe<ByteBuffer> content =
                PublisherProbe.of(numbered(10_000).doOnNext(buffer -> read.incrementAndGet()));
        var sent = a.transport().streamSnapshot("b", SNAPSHOT, content.flux()).toFuture();
        b.await("has a first buffer", node -> !node.ear().snapshotBuffers().isEmpty());

        a.transport().close().block(Cluster.SOON);

        assertThat(sent).failsWithin(Cluster.SOON).withThrowableThat().withMessageContaining("transport was closed");
        assertThat(read).hasValueLessThan(2 * Credits.FIRST_WINDOW);
        content.assertWasCancelled();
    }

    @Test
    void aBusyReceiverCostsNoReadNoWarningAndNoDroppedSnapshotHoweverOftenItIsAsked() {
        Cluster.introduce(a, b);
        b.ear().snapshotAdmittedAfter(Mono.error(new BusyException("two others go first")));
        List<Metric> recorded = new CopyOnWriteArrayList<>();
        a.transport().measure((metric, group, peer, value) -> recorded.add(metric));
        PublisherProbe<ByteBuffer> content = PublisherProbe.empty();

        try (LogCapture log = LogCapture.of("ROOT")) {
            for (int i = 0; i <= SnapshotIntakes.MAX_INTAKES; i++) {
                StepVerifier.create(a.transport().streamSnapshot("b", SNAPSHOT, content.flux()))
                        .expectError(BusyException.class)
                        .verify(Cluster.SOON);
            }
            b.await(
                    "has one connection",
                    node -> Cluster.inside(node).listener().openConnections() == 1);
            assertThat(log.lines()).noneMatch(line -> line.startsWith("WARN") || line.startsWith("ERROR"));
        }

        content.assertWasNotSubscribed();
        assertThat(recorded).doesNotContain(Metric.PEER_DROPPED_SNAPSHOTS);
    }

    private static Flux<ByteBuffer> numbered(int buffers) {
        return Flux.range(0, buffers)
                .map(i -> ByteBuffer.allocate(Chunk.FULL_BYTES).putInt(0, i));
    }

    @Test
    void aSnapshotIsGivenUpWhereItIsReadAgainAndAgainAndGetsNoFurther() {
        RSocketTransportConfig hurried = Cluster.PATIENT.withRedialDelay(Duration.ofMillis(5), Duration.ofMillis(20));
        try (Cluster patient = new Cluster(hurried);
                TcpProxy proxy = new TcpProxy(RSocketTransportTest.freeAddress())) {
            TransportNode sender = patient.start("a");
            TransportNode receiver = patient.start(TransportNode.identity("b", proxy.address()), proxy.target())
                    .reachedAt(proxy.address());
            Cluster.introduce(sender, receiver);
            AtomicInteger subscriptions = new AtomicInteger();
            Flux<ByteBuffer> neverWhole = Flux.range(0, 50)
                    .doOnSubscribe(again -> subscriptions.incrementAndGet())
                    .doOnNext(i -> {
                        if (i == 0) {
                            proxy.cut();
                            proxy.mend();
                        }
                    })
                    .map(i -> ByteBuffer.allocate(Chunk.FULL_BYTES));

            StepVerifier.create(sender.transport().sendSnapshot("b", SNAPSHOT, neverWhole))
                    .expectErrorSatisfies(error -> assertThat(error)
                            .hasMessageContaining("10 connections in a row broke and took it no further"))
                    .verify(Cluster.SOON);
            assertThat(subscriptions).hasValueGreaterThanOrEqualTo(SnapshotSender.MAX_VAIN_CONNECTIONS);
        }
    }

    @Test
    void aSnapshotBeginsAnewWhereTheReceiverWasStartedAnew() {
        try (Cluster patient = new Cluster()) {
            TransportNode sender = patient.start("a");
            TransportNode receiver = patient.start("b");
            Cluster.introduce(sender, receiver);
            receiver.ear().snapshotPacedBy(Mono.never());
            Flux<ByteBuffer> content = Flux.range(0, 50).map(i -> ByteBuffer.allocate(Chunk.FULL_BYTES));

            var sent = sender.transport().sendSnapshot("b", SNAPSHOT, content).toFuture();
            receiver.await(
                    "has a first buffer", node -> !node.ear().snapshotBuffers().isEmpty());
            receiver.transport().close().block(Cluster.SOON);
            TransportNode again = patient.start("b", receiver.address());

            assertThat(sent).succeedsWithin(Cluster.SOON);
            assertThat(again.ear().snapshotBuffers()).hasSize(50);
        }
    }

    @Test
    void aSnapshotFailsAtItsReceiverIfTheSenderDoesNotResumeIt() {
        hurry();
        Cluster.introduce(a, b);
        Sinks.One<Throwable> failure = Sinks.one();
        b.ear().onSnapshotError(failure::tryEmitValue);
        var sent = a.transport()
                .sendSnapshot(
                        "b",
                        SNAPSHOT,
                        Flux.just(ByteBuffer.allocate(Chunk.FULL_BYTES)).concatWith(Mono.never()))
                .subscribe(null, error -> assertThat(error).isNull());
        b.await("has a first buffer", node -> !node.ear().snapshotBuffers().isEmpty());

        sent.dispose();

        a.transport().close().block(Cluster.SOON);
        StepVerifier.create(failure.asMono())
                .assertNext(error -> assertThat(error)
                        .hasMessage("its connection was lost at chunk 1, and none came to go on for 3000 ms"))
                .expectComplete()
                .verify(Cluster.SOON);
    }

    @Test
    void aSnapshotIsFailedForBothSidesAtOnceWhereItsContentCannotBeRead() {
        Cluster.introduce(a, b);
        Sinks.One<Throwable> failure = Sinks.one();
        b.ear().onSnapshotError(failure::tryEmitValue);

        assertThatThrownBy(() -> a.transport()
                        .sendSnapshot(
                                "b",
                                SNAPSHOT,
                                Flux.just(ByteBuffer.allocate(Chunk.FULL_BYTES))
                                        .concatWith(Flux.error(new IllegalStateException("the file is damaged"))))
                        .block(Cluster.SOON))
                .hasMessageContaining("the file is damaged");

        StepVerifier.create(failure.asMono())
                .assertNext(error -> assertThat(error).hasMessageContaining("the file is damaged"))
                .expectComplete()
                .verify(Cluster.SOON);
    }

    @Test
    void aSnapshotArrivesAsItWasEmittedThoughItsBuffersAreLarge() {
        Cluster.introduce(a, b);
        SplittableRandom random = new SplittableRandom(3);
        List<byte[]> buffers = new ArrayList<>();
        for (int size : new int[] {2 << 20, 0, 1, Chunk.FULL_BYTES, Chunk.FULL_BYTES + 1, 700_000}) {
            byte[] buffer = new byte[size];
            random.nextBytes(buffer);
            buffers.add(buffer);
        }

        a.transport()
                .sendSnapshot("b", SNAPSHOT, Flux.fromIterable(buffers).map(ByteBuffer::wrap))
                .block(Cluster.SOON);

        assertThat(b.ear().snapshotBuffers())
                .zipSatisfy(buffers, (heard, emitted) -> assertThat(heard).isEqualTo(emitted));
    }

    @Test
    void aSnapshotTravelsInChunksThatAreNumberedAndCheckedAndALargeBufferInPieces() {
        Flux<ByteBuffer> buffers =
                Flux.just(ByteBuffer.allocate(3), ByteBuffer.allocate(0), ByteBuffer.allocate(150_000));

        List<Chunk> chunks = Objects.requireNonNull(
                Chunk.chunks(buffers, 0, 1 << 20).collectList().block(Cluster.SOON));

        assertThat(chunks).extracting(Chunk::number).containsExactly(0L, 1L, 2L, 3L);
        assertThat(chunks).extracting(Chunk::last).containsExactly(false, false, false, true);
        assertThat(chunks.get(0).pieces()).extracting(Chunk.Piece::more).containsExactly(false, false, true);
        assertThat(chunks.get(1).pieces()).extracting(Chunk.Piece::more).containsExactly(true);
        assertThat(chunks.get(2).pieces()).extracting(Chunk.Piece::more).containsExactly(false);
        assertThat(Chunk.chunks(buffers, 2, 1 << 20).collectList().block(Cluster.SOON))
                .isEqualTo(chunks.subList(2, 4));
        assertThat(chunks)
                .allSatisfy(chunk -> assertThat(Chunk.decode(ByteBuffer.wrap(chunk.encode())))
                        .isEqualTo(chunk));
    }

    @Test
    void aTruncatedOrChangedChunkIsRefused() {
        byte[] whole = new Chunk(5, false, List.of(new Chunk.Piece(ByteBuffer.allocate(20), false))).encode();
        for (int length = 0; length < whole.length; length++) {
            byte[] torn = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> Chunk.decode(ByteBuffer.wrap(torn))).isInstanceOf(HostilePeerException.class);
        }
        for (int bit = 0; bit < whole.length * 8; bit++) {
            byte[] changed = whole.clone();
            changed[bit / 8] ^= (byte) (1 << bit % 8);
            assertThatThrownBy(() -> Chunk.decode(ByteBuffer.wrap(changed))).isInstanceOf(HostilePeerException.class);
        }
    }
}
