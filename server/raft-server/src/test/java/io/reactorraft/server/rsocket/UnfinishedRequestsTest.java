package io.reactorraft.server.rsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.reactorraft.server.store.ClientBytes;
import io.rsocket.frame.CancelFrameCodec;
import io.rsocket.frame.PayloadFrameCodec;
import io.rsocket.frame.RequestResponseFrameCodec;
import org.junit.jupiter.api.Test;

class UnfinishedRequestsTest {

    private static final UnpooledByteBufAllocator HEAP = new UnpooledByteBufAllocator(false, true);
    private static final int MIB = 1 << 20;
    private static final int LENGTH_BYTES = 3;

    private final ClientBytes total = new ClientBytes(64 * MIB);
    private final UnfinishedRequests requests = new UnfinishedRequests(total, 2 * MIB);

    @Test
    void wholeRequestsDoNotCount() {
        for (int i = 0; i < 20; i++) {
            assertThat(send(requests, request(1 + 2 * i, false, MIB))).isFalse();
            assertThat(requests.bytes()).isZero();
        }
    }

    @Test
    void aRequestCountsUntilItsLastFragmentIsThere() {
        assertThat(send(requests, request(1, true, MIB))).isTrue();
        assertThat(send(requests, payload(1, true, false, 1000))).isTrue();
        assertThat(requests.bytes()).isEqualTo(total.taken()).isGreaterThan(MIB + 1000);

        assertThat(send(requests, payload(1, false, false, 1000))).isFalse();
        assertThat(requests.bytes()).isEqualTo(total.taken()).isZero();
    }

    @Test
    void aConnectionThatBeginsRequestsWithoutEndIsCutOff() {
        for (int i = 0; i < 7; i++) {
            send(requests, request(1 + 2 * i, true, MIB));
            assertThat(requests.isTooMuch()).isFalse();
        }
        send(requests, request(101, true, MIB));
        assertThat(requests.isTooMuch()).isTrue();

        UnfinishedRequests small = new UnfinishedRequests(new ClientBytes(64 * MIB), 2 * MIB);
        for (int i = 0; i < 10_000; i++) {
            send(small, request(1 + 2 * i, true, 1));
        }
        assertThat(small.isTooMuch())
                .as("a request takes memory, however small it is")
                .isTrue();
    }

    @Test
    void aFrameWithoutItsEndCountsToo() {
        requests.read((int) UnfinishedRequests.MAX_BYTES);
        assertThat(requests.isTooMuch()).isFalse();
        requests.read(1);
        assertThat(requests.isTooMuch()).isTrue();
    }

    @Test
    void allConnectionsTogetherHaveALimitWhichLeavesRoomForSmallRequests() {
        total.share().take(63 * MIB);
        UnfinishedRequests other = new UnfinishedRequests(total, 2 * MIB);
        send(other, request(1, true, 1000));
        send(requests, request(1, true, MIB));

        assertThat(requests.isTooMuch()).isTrue();
        assertThat(other.isTooMuch()).isFalse();
        requests.close();
        requests.read(1000);
        other.close();
        assertThat(total.taken()).isEqualTo(63L * MIB);
    }

    @Test
    void whatRSocketStillKeepsCountsAndWhatItForgotDoesNot() {
        send(requests, request(1, true, MIB));
        send(requests, payload(1, false, true, 0));
        assertThat(requests.bytes())
                .as("the end of a stream is not the end of its first request")
                .isGreaterThan(MIB);
        send(requests, CancelFrameCodec.encode(HEAP, 1));
        assertThat(requests.bytes()).isZero();

        for (int i = 0; i < 20; i++) {
            send(requests, i == 0 ? request(3, true, MIB) : payload(3, true, false, MIB));
            assertThat(requests.isTooMuch()).isFalse();
        }
        assertThat(requests.bytes())
                .as("it refuses a request of more than 2 MiB")
                .isZero();
    }

    @Test
    void aRequestThatIsIncompleteAtTwoPollsIsSlow() {
        assertThat(requests.isAnySlow()).isFalse();
        send(requests, request(1, true, 10));
        assertThat(requests.isAnySlow()).isFalse();
        send(requests, payload(1, false, false, 10));
        assertThat(requests.isAnySlow()).isFalse();

        send(requests, request(3, true, 10));
        assertThat(requests.isAnySlow()).isFalse();
        send(requests, payload(3, true, false, 10));
        assertThat(requests.isAnySlow())
                .as("a fragment now and then is not enough")
                .isTrue();
    }

    @Test
    void aFrameThatDoesNotEndIsSlow() {
        requests.read(10);
        assertThat(requests.isAnySlow()).isFalse();
        assertThat(requests.isAnySlow()).isTrue();
    }

    private static boolean send(UnfinishedRequests requests, ByteBuf frame) {
        requests.read(frame.readableBytes() + LENGTH_BYTES);
        return requests.taken(frame);
    }

    private static ByteBuf request(int stream, boolean follows, int bytes) {
        return RequestResponseFrameCodec.encode(HEAP, stream, follows, null, Unpooled.wrappedBuffer(new byte[bytes]));
    }

    /** Of a request, or the mere end of a stream. */
    private static ByteBuf payload(int stream, boolean follows, boolean end, int bytes) {
        return PayloadFrameCodec.encode(
                HEAP, stream, follows, end, !end, null, Unpooled.wrappedBuffer(new byte[bytes]));
    }
}
