package io.reactorraft.internal.loop;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.reactorraft.RealNode;
import io.reactorraft.internal.context.NodeServices;
import io.reactorraft.internal.state.ElectionOnly;
import io.reactorraft.proto.Message;
import io.reactorraft.proto.MessageType;
import io.reactorraft.spi.Metric;
import io.reactorraft.spi.Transport;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What peers send while the loop does not come to it. */
class InboxTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final AtomicReference<Transport.@Nullable Receiver> receiver = new AtomicReference<>();
    private final AtomicLong dropped = new AtomicLong();

    /** Of one that this sole voter has never heard of, too. */
    @Test
    void messagesOfStrangersAreBounded() throws InterruptedException {
        RealNode<Void, Void> real = new RealNode<>(new ElectionOnly(), RealNode.quick(), this::overheard);
        real.node.start().then(real.node.ready()).block(LIMIT);
        CountDownLatch blocked = new CountDownLatch(1);
        CountDownLatch free = new CountDownLatch(1);
        real.loop.schedule(() -> {
            blocked.countDown();
            await(free);
        });
        blocked.await();
        Message question = Message.newBuilder()
                .setType(MessageType.MSG_PRE_VOTE)
                .setFrom("stranger")
                .setTo("n1")
                .setTerm(1)
                .build();
        for (int i = 0; i < Inbox.MAX_MESSAGES; i++) {
            Objects.requireNonNull(receiver.get()).receive(question, ByteString.EMPTY);
        }
        assertThat(dropped).hasValue(0);
        Objects.requireNonNull(receiver.get()).receive(question, ByteString.EMPTY);
        assertThat(dropped).hasValue(1);
        free.countDown();
        real.node.stop().block(LIMIT);
    }

    private NodeServices overheard(NodeServices services) {
        Transport transport = (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, (self, method, args) -> {
                    if (method.getName().equals("join")) {
                        receiver.set((Transport.Receiver) args[1]);
                    }
                    return method.invoke(services.transport(), args);
                });
        return new NodeServices(
                transport,
                true,
                services.log(),
                true,
                services.snapshots(),
                true,
                (metric, group, peer, value) -> dropped.addAndGet(metric == Metric.INBOX_DROPPED ? value : 0),
                services.tracing());
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
