package io.reactorraft.testkit.internal.processes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.proto.HelloReply.Verdict;
import io.reactorraft.proto.Member;
import io.reactorraft.proto.Message;
import io.reactorraft.spi.Transport;
import io.reactorraft.testkit.RecordingReceiver;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** Simulated processes see of each other what real ones do, and no more. The member "a" is connected to "b". */
class SimulatedProcessTest {
    private static final String GROUP = "default";

    private final SimulatedWorld world = new SimulatedWorld(1, null);
    private final Peer a = new Peer("a", "one:7001");
    private final Peer b = new Peer("b", "two:7001");

    private final class Peer {
        final SimulatedProcess process;
        final Transport transport;
        final Member self;
        final RecordingReceiver receiver = new RecordingReceiver();

        Peer(String id, String address) {
            process = world.newProcess(address, 0);
            transport = process.newTransport();
            self = Member.newBuilder().setId(id).addAddresses(address).build();
            transport
                    .start(new Transport.Identity("cluster", 0, self, ByteString.copyFromUtf8(id)), address)
                    .subscribe();
            transport.join(GROUP, receiver.answering(body -> Mono.just(ByteBuffer.allocate(1))));
        }
    }

    @BeforeEach
    void connect() {
        a.transport.peers(GROUP, List.of(b.self));
        pass(100);
    }

    @Test
    void aKilledProcessIsGoneAtOnce() {
        b.process.kill();
        pass(100);

        assertThat(a.receiver.gone()).containsExactly("b");
        assertThat(a.process.connections()).isZero();
    }

    @Test
    void aVanishedMachineIsNoticedByProbesAlone() {
        b.process.vanish();
        pass(3_000);
        assertThat(isReachable()).isTrue();

        pass(20_000);
        assertThat(isReachable()).isFalse();
        assertThat(a.receiver.gone()).isEmpty();
        assertThat(a.process.connections()).isZero();
    }

    @Test
    void messagesWaitThroughAShortCut() {
        b.process.moveTo(1, false);
        a.transport.send(GROUP, Message.newBuilder().setTo("b").setIndex(1).build());
        a.transport.send(GROUP, Message.newBuilder().setTo("b").setIndex(2).build());
        pass(1_000);
        assertThat(b.receiver.messages()).isEmpty();

        b.process.moveTo(0, false);
        pass(1_000);
        assertThat(b.receiver.messages()).extracting(Message::getIndex).containsExactly(1L, 2L);
    }

    @Test
    void theNextOwnerOfAnAddressAnswersRequestsButIsNotThePeer() {
        b.process.kill();
        new Peer("c", "two:7001");
        pass(2_000);
        List<ByteBuffer> answers = new ArrayList<>();
        a.transport.request(GROUP, "two:7001", ByteBuffer.allocate(0)).subscribe(answers::add);
        pass(100);

        assertThat(answers).hasSize(1);
        assertThat(isReachable()).isFalse();
        assertThat(a.receiver.refusals()).extracting(Transport.Refusal::verdict).containsExactly(Verdict.NOT_ADDRESSEE);
    }

    @Test
    void timersCountAPauseButNoSuspension() {
        List<String> woken = new ArrayList<>();
        a.process.newThread().schedule(() -> woken.add("paused"), 1, TimeUnit.SECONDS);
        b.process.newThread().schedule(() -> woken.add("suspended"), 1, TimeUnit.SECONDS);
        a.process.pause(TimeUnit.SECONDS.toNanos(2));
        b.process.suspend(TimeUnit.SECONDS.toNanos(2));

        pass(2_500);
        assertThat(woken).containsExactly("paused");
        pass(1_000);
        assertThat(woken).containsExactly("paused", "suspended");
    }

    private boolean isReachable() {
        return a.transport.status(GROUP).get(0).reachable();
    }

    private void pass(long millis) {
        long limit = world.now() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (world.step(limit)) {
            assertThat(world.hasEnded()).isFalse();
        }
    }
}
