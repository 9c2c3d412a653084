package io.reactorraft.rsocket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.rsocket.internal.frames.RequestQueue;
import io.reactorraft.spi.Transport.NotSentException;
import io.reactorraft.testkit.TransportNode;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

@Tag("slow")
class RequestsTest {

    private static final int MAX_CONCURRENT = 10;

    private static final RSocketTransportConfig CONFIG =
            Cluster.PATIENT.withMaxConcurrentRequests(MAX_CONCURRENT).withMaxMessageBytes(2 << 20);

    private final Cluster cluster = new Cluster(CONFIG);
    private final Cluster hasty = new Cluster(CONFIG.withRequestTimeout(Duration.ofSeconds(3)));
    private final TransportNode a = cluster.start("a");
    private final TransportNode b = cluster.start("b");

    @AfterEach
    void closeAll() {
        hasty.close();
        cluster.close();
    }

    @Test
    void aRequestWithoutAnAnswerInTimeMayHaveBeenCarriedOut() {
        TransportNode c = hasty.start("c");
        Cluster.introduce(c, b);
        b.ear().answering(body -> Mono.never());

        Throwable failure = catchThrowable(() -> c.request(b.address(), "hello?"));
        for (int again = 0;
                failure instanceof NotSentException && again < 10;
                again++) { // not even that, where all stands still
            failure = catchThrowable(() -> c.request(b.address(), "hello?"));
        }
        assertThat(failure)
                .isInstanceOf(Requests.UnansweredException.class)
                .hasMessageContaining("may or may not have been carried out: no answer within 3000 ms")
                .hasMessageContaining(b.address());
    }

    @Test
    void requestsAboveTheLimitOfThoseOutstandingWait() {
        Cluster.introduce(a, b);
        Sinks.One<ByteBuffer> answer = Sinks.one();
        AtomicInteger asked = new AtomicInteger();
        b.ear().answering(body -> {
            asked.incrementAndGet();
            return answer.asMono().map(ByteBuffer::duplicate);
        });
        List<CompletableFuture<ByteBuffer>> outstanding = new ArrayList<>();
        for (int i = 0; i < 50 * MAX_CONCURRENT; i++) {
            outstanding.add(a.transport()
                    .request(TransportNode.GROUP, b.address(), ByteBuffer.allocate(1))
                    .toFuture());
        }

        b.await("is asked", node -> asked.get() == MAX_CONCURRENT);
        assertThat(outstanding).noneMatch(CompletableFuture::isDone);
        answer.tryEmitValue(ByteBuffer.allocate(2));

        assertThat(outstanding).allSatisfy(future -> assertThat(future).succeedsWithin(Cluster.SOON));
        assertThat(a.request(b.address(), "again").remaining()).isEqualTo(2);
    }

    /** Else a member that asks to be known elsewhere would be called back where it was. */
    @Test
    void aRequestToAnAddressThatAPeerOnlyClaimsGoesThereAndNotWhereItIsConnected() {
        String claimed = RSocketTransportTest.freeAddress();
        TransportNode c = cluster.start(TransportNode.identity("c", claimed), RSocketTransportTest.freeAddress());
        c.ear().answering(Mono::just);
        Cluster.introduce(a, c);

        assertThatThrownBy(() -> a.request(claimed, "are you there?"))
                .isInstanceOf(NotSentException.class)
                .hasMessageContaining("cannot reach " + claimed);
        assertThat(a.request(c.address(), "here?").remaining()).isEqualTo(5);
    }

    @Test
    void aRequestThatIsTooLargeWasNotSent() {
        Cluster.introduce(a, b);

        assertThatThrownBy(() -> a.transport()
                        .request(TransportNode.GROUP, b.address(), ByteBuffer.allocate((2 << 20) + 1))
                        .block(Cluster.SOON))
                .isInstanceOf(NotSentException.class)
                .hasMessageContaining("maxMessageBytes=2097152");
    }

    @Test
    void aRequestOfTheLargestSizeIsAnsweredInTheLargestSize() {
        Cluster.introduce(a, b);
        b.ear().answering(body -> Mono.just(ByteBuffer.allocate(body.remaining())));

        ByteBuffer answer = Objects.requireNonNull(a.transport()
                .request(TransportNode.GROUP, b.address(), ByteBuffer.allocate(2 << 20))
                .block(Cluster.SOON));

        assertThat(answer.remaining()).isEqualTo(2 << 20);
    }

    @Test
    void aRequestWhoseAnswerIsTooLargeOrMissingFails() {
        Cluster.introduce(a, b);
        b.ear().answering(body -> Mono.just(ByteBuffer.allocate((2 << 20) + 1)));
        assertThatThrownBy(() -> a.request(b.address(), "?")).hasMessageContaining("more than maxMessageBytes=2097152");

        b.ear().answering(body -> Mono.empty());
        assertThatThrownBy(() -> a.request(b.address(), "?")).hasMessageContaining("no answer was given");

        b.ear().answering(body -> {
            throw new IllegalStateException("thrown, not signalled");
        });
        assertThatThrownBy(() -> a.request(b.address(), "?"))
                .isInstanceOf(Requests.UnansweredException.class)
                .hasMessageContaining("thrown, not signalled");
    }

    @Test
    void aRequestToAPeerWhoIsNotConnectedWasNotSent() {
        Cluster.introduce(a, b);
        b.transport().close().block(Cluster.SOON);
        a.awaitUnreachable(b);

        assertThatThrownBy(() -> a.request(b.address(), "?"))
                .isInstanceOf(NotSentException.class)
                .hasMessageContaining("not connected to " + b.address());
    }

    @Test
    void requestsToStrangersAreLimitedInNumber() {
        TransportNode c = cluster.start("c");
        b.ear().answering(body -> Mono.never());
        List<Throwable> failures = new CopyOnWriteArrayList<>();
        Disposable.Composite outstanding = Disposables.composite();
        for (int i = 0; i < Requests.MAX_OCCASIONAL_CONNECTIONS + 20; i++) {
            outstanding.add(c.transport()
                    .request(TransportNode.GROUP, b.address(), ByteBuffer.allocate(1))
                    .subscribe(answer -> {}, failures::add));
        }
        c.await("has failed to send some", node -> failures.size() >= 20);
        b.await(
                "hears the others",
                node -> Cluster.inside(node).listener().openConnections() == Requests.MAX_OCCASIONAL_CONNECTIONS);

        assertThat(failures)
                .hasSize(20)
                .allSatisfy(error -> assertThat(error)
                        .isInstanceOf(NotSentException.class)
                        .hasMessageContaining("64 connections for single requests"));
        outstanding.dispose();
        b.await("is left alone", node -> Cluster.inside(node).listener().openConnections() == 0);
    }

    @Test
    void cancelledRequestsLeaveTheConnectionUsable() {
        Cluster.introduce(a, b);
        b.ear().answering(body -> Mono.never());
        for (int i = 0; i < 5 * MAX_CONCURRENT; i++) {
            a.transport()
                    .request(TransportNode.GROUP, b.address(), ByteBuffer.allocate(1))
                    .subscribe(answer -> {}, error -> assertThat(error).isNull())
                    .dispose();
        }
        b.ear().answering(Mono::just);

        assertThat(a.request(b.address(), "echo").remaining()).isEqualTo(4);
    }

    /** A burst of requests to a peer that reads nothing until the test lets it. */
    @Nested
    class WhileTheSocketIsFull {
        /** Together, the requests have more bytes than the kernel's buffers hold. */
        private static final int REQUESTS = 1_024;

        private static final int BYTES = 64 << 10;
        private static final int LAST = REQUESTS - 1;

        private final Cluster patient = new Cluster();
        private final TransportNode sender = patient.start("a");
        private final TransportNode reader = patient.start("b");
        private final CompletableFuture<Void> reads = new CompletableFuture<>();
        private final List<Object> arrived = new CopyOnWriteArrayList<>();
        private final AtomicInteger made = new AtomicInteger();
        private List<CompletableFuture<ByteBuffer>> burst = List.of();

        @BeforeEach
        void fillTheSocket() {
            Cluster.introduce(sender, reader);
            CompletableFuture<Void> stalled = new CompletableFuture<>();
            reader.ear().onMessage(message -> {
                if (stalled.complete(null)) {
                    reads.join();
                } else {
                    arrived.add(message.getType());
                }
            });
            reader.ear().answering(body -> {
                arrived.add(body.getInt());
                return Mono.just(ByteBuffer.allocate(1));
            });
            sender.transport().send(TransportNode.GROUP, heartbeat());
            assertThat(stalled).succeedsWithin(Cluster.SOON);
            burst = IntStream.range(0, REQUESTS)
                    .mapToObj(number -> sender.transport()
                            .requestInTurn(TransportNode.GROUP, reader.address(), () -> {
                                made.incrementAndGet();
                                return body(number);
                            })
                            .toFuture())
                    .toList();
            CompletableFuture<Void> hasBegun = new CompletableFuture<>();
            Cluster.connection(sender, "b").execute(() -> hasBegun.complete(null));
            assertThat(hasBegun).succeedsWithin(Cluster.SOON);
        }

        @AfterEach
        void closeBoth() {
            reads.complete(null);
            patient.close();
        }

        private Message heartbeat() {
            return sender.append(reader, 1).toBuilder()
                    .setType(MessageType.MSG_HEARTBEAT)
                    .build();
        }

        private static ByteBuffer body(int number) {
            return ByteBuffer.allocate(BYTES).putInt(0, number);
        }

        @Test
        void requestsWaitWithoutTheirBodiesAndArriveInOrder() {
            assertThat(burst).noneMatch(CompletableFuture::isDone);
            assertThat(made).hasValueLessThan(REQUESTS);
            assertThat(Cluster.connection(sender, "b").backlogBytes())
                    .isLessThan(RequestQueue.PORTION_BYTES + 2 * BYTES);

            readAll();

            assertThat(arrived)
                    .containsExactlyElementsOf(
                            IntStream.range(0, REQUESTS).boxed().toList());
        }

        @Test
        void heartbeatsAppendsAndOtherCallsOvertakeTheBurst() {
            sender.transport().send(TransportNode.GROUP, heartbeat());
            sender.send(reader, 2);
            CompletableFuture<ByteBuffer> call = sender.transport()
                    .request(TransportNode.GROUP, reader.address(), body(-1))
                    .toFuture();

            readAll();

            assertThat(call).succeedsWithin(Cluster.SOON);
            assertThat(arrived.subList(0, arrived.indexOf(LAST)))
                    .contains(MessageType.MSG_HEARTBEAT, MessageType.MSG_APPEND, -1);
            assertThat(sender.ear().unreachable()).isEmpty();
        }

        @Test
        void aBurstOfAppendsTakesTurnsWithTheRequests() {
            ByteString bulk = ByteString.copyFrom(new byte[BYTES / 2]);
            for (int index = 1; index <= REQUESTS; index++) {
                sender.transport()
                        .send(
                                TransportNode.GROUP,
                                sender.append(reader, index).toBuilder()
                                        .setContext(bulk)
                                        .build());
            }

            readAll();
            reader.awaitHeard(REQUESTS);

            List<Object> amongAppends = arrived.subList(
                    arrived.indexOf(MessageType.MSG_APPEND), arrived.lastIndexOf(MessageType.MSG_APPEND));
            assertThat(amongAppends).filteredOn(Integer.class::isInstance).hasSizeGreaterThan(REQUESTS / 16);
        }

        @Test
        void anotherGroupDoesNotWaitForTheWholeBurst() {
            AtomicInteger madeBefore = new AtomicInteger(REQUESTS);
            var _ = sender.transport()
                    .requestInTurn("other", reader.address(), () -> {
                        madeBefore.set(made.get());
                        return null;
                    })
                    .toFuture();

            readAll();

            assertThat(madeBefore).hasValueLessThan(REQUESTS);
        }

        @Test
        void aRequestThatIsCancelledWhileItWaitsIsNeverMade() {
            burst.get(LAST - 1).cancel(true);
            reads.complete(null);

            assertThat(burst.get(LAST)).succeedsWithin(Cluster.SOON);
            assertThat(arrived).doesNotContain(LAST - 1);
            assertThat(made).hasValue(REQUESTS - 1);
        }

        @Test
        void whenTheConnectionBreaksOnlyRequestsThatHaveLeftAreInDoubt() {
            FrameConnection connection = Cluster.connection(sender, "b");
            connection.fail(new IllegalStateException("broken"));

            List<Throwable> failures = burst.stream()
                    .map(request -> request.handle((answer, failure) -> failure).join())
                    .toList();

            assertThat(failures.subList(0, made.get())).hasOnlyElementsOfType(Requests.UnansweredException.class);
            assertThat(failures.subList(made.get(), REQUESTS))
                    .isNotEmpty()
                    .hasOnlyElementsOfType(NotSentException.class);
        }

        @Test
        void requestsThatWaitWithTheirBodiesAreLimitedByTheirBytes() {
            ByteBuffer large = ByteBuffer.allocate(Cluster.PATIENT.maxMessageBytes());
            long fit = Cluster.PATIENT.maxQueuedBytes() / large.remaining();
            CompletableFuture<ByteBuffer> last = new CompletableFuture<>();
            for (int i = 0; i < fit + 4 && !last.isDone(); i++) { // the kernel may still take some
                last = sender.transport()
                        .request(TransportNode.GROUP, reader.address(), large)
                        .toFuture();
            }

            assertThat(last)
                    .failsWithin(Cluster.SOON)
                    .withThrowableThat()
                    .havingCause()
                    .isInstanceOf(NotSentException.class)
                    .withMessageContaining("maxQueuedBytes");
        }

        private void readAll() {
            reads.complete(null);
            assertThat(burst).allSatisfy(request -> assertThat(request).succeedsWithin(Cluster.SOON));
        }
    }
}
