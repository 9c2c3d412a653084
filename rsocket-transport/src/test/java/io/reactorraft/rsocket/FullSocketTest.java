package io.reactorraft.rsocket;

import static io.reactorraft.testkit.TransportNode.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.rsocket.internal.frames.FrameConnection;
import io.reactorraft.rsocket.internal.frames.RequestQueue;
import io.reactorraft.spi.Transport.NotSentException;
import io.reactorraft.testkit.TransportNode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** A burst of requests to a peer that reads nothing until the test lets it. */
class FullSocketTest {
    /** Together, the requests have more bytes than the kernel's buffers hold. */
    private static final int REQUESTS = 1_024;

    private static final int BYTES = 64 << 10;
    private static final int LAST = REQUESTS - 1;

    private final Cluster cluster = new Cluster();
    private final TransportNode a = cluster.start("a");
    private final TransportNode b = cluster.start("b");
    private final CompletableFuture<Void> reads = new CompletableFuture<>();
    private final List<Object> arrived = new CopyOnWriteArrayList<>();
    private final AtomicInteger made = new AtomicInteger();
    private List<CompletableFuture<ByteBuffer>> burst = List.of();

    @BeforeEach
    void fillTheSocket() {
        Cluster.introduce(a, b);
        CompletableFuture<Void> stalled = new CompletableFuture<>();
        b.ear().onMessage(message -> {
            if (stalled.complete(null)) {
                reads.join();
            } else {
                arrived.add(message.getType());
            }
        });
        b.ear().answering(body -> {
            arrived.add(body.getInt());
            return Mono.just(ByteBuffer.allocate(1));
        });
        a.transport().send(GROUP, heartbeat());
        assertThat(stalled).succeedsWithin(Cluster.SOON);
        burst = IntStream.range(0, REQUESTS)
                .mapToObj(number -> a.transport()
                        .requestInTurn(GROUP, b.address(), () -> {
                            made.incrementAndGet();
                            return body(number);
                        })
                        .toFuture())
                .toList();
        CompletableFuture<Void> hasBegun = new CompletableFuture<>();
        Cluster.connection(a, "b").execute(() -> hasBegun.complete(null));
        assertThat(hasBegun).succeedsWithin(Cluster.SOON);
    }

    @AfterEach
    void closeAll() {
        reads.complete(null);
        cluster.close();
    }

    private Message heartbeat() {
        return a.append(b, 1).toBuilder().setType(MessageType.MSG_HEARTBEAT).build();
    }

    private static ByteBuffer body(int number) {
        return ByteBuffer.allocate(BYTES).putInt(0, number);
    }

    @Test
    void requestsWaitWithoutTheirBodiesAndArriveInOrder() {
        assertThat(burst).noneMatch(CompletableFuture::isDone);
        assertThat(made).hasValueLessThan(REQUESTS);
        assertThat(Cluster.connection(a, "b").backlogBytes()).isLessThan(RequestQueue.PORTION_BYTES + 2 * BYTES);

        readAll();

        assertThat(arrived)
                .containsExactlyElementsOf(IntStream.range(0, REQUESTS).boxed().toList());
    }

    @Test
    void heartbeatsAppendsAndOtherCallsOvertakeTheBurst() {
        a.transport().send(GROUP, heartbeat());
        a.send(b, 2);
        CompletableFuture<ByteBuffer> call =
                a.transport().request(GROUP, b.address(), body(-1)).toFuture();

        readAll();

        assertThat(call).succeedsWithin(Cluster.SOON);
        assertThat(arrived.subList(0, arrived.indexOf(LAST)))
                .contains(MessageType.MSG_HEARTBEAT, MessageType.MSG_APPEND, -1);
        assertThat(a.ear().unreachable()).isEmpty();
    }

    @Test
    void aBurstOfAppendsTakesTurnsWithTheRequests() {
        ByteString bulk = ByteString.copyFrom(new byte[BYTES / 2]);
        for (int index = 1; index <= REQUESTS; index++) {
            a.transport()
                    .send(GROUP, a.append(b, index).toBuilder().setContext(bulk).build());
        }

        readAll();
        b.awaitHeard(REQUESTS);

        List<Object> amongAppends =
                arrived.subList(arrived.indexOf(MessageType.MSG_APPEND), arrived.lastIndexOf(MessageType.MSG_APPEND));
        assertThat(amongAppends).filteredOn(Integer.class::isInstance).hasSizeGreaterThan(REQUESTS / 16);
    }

    @Test
    void anotherGroupDoesNotWaitForTheWholeBurst() {
        AtomicInteger madeBefore = new AtomicInteger(REQUESTS);
        var unused = a.transport()
                .requestInTurn("other", b.address(), () -> {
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
        FrameConnection connection = Cluster.connection(a, "b");
        connection.fail(new IllegalStateException("broken"));

        List<Throwable> failures = burst.stream()
                .map(request -> request.handle((answer, failure) -> failure).join())
                .toList();

        assertThat(failures.subList(0, made.get())).hasOnlyElementsOfType(Requests.UnansweredException.class);
        assertThat(failures.subList(made.get(), REQUESTS)).isNotEmpty().hasOnlyElementsOfType(NotSentException.class);
    }

    @Test
    void requestsThatWaitWithTheirBodiesAreLimitedByTheirBytes() {
        ByteBuffer large = ByteBuffer.allocate(Cluster.PATIENT.maxMessageBytes());
        long fit = Cluster.PATIENT.maxQueuedBytes() / large.remaining();
        CompletableFuture<ByteBuffer> last = new CompletableFuture<>();
        for (int i = 0; i < fit + 4 && !last.isDone(); i++) { // the kernel may still take some
            last = a.transport().request(GROUP, b.address(), large).toFuture();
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
