package io.reactorraft.rsocket.internal.frames;

import io.reactorraft.proto.Message;
import io.rsocket.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import reactor.core.publisher.BaseSubscriber;

/** Each message leaves once, in its producer's order, while the receiver and the connection slow the outbox down. */
public final class LaneQueueScenes {

    public static void offers() throws Exception {
        FrameConnection connection = new FrameConnection();
        connection.congestedAt = 1;
        connection.loop.start();
        LaneQueue outbox = new LaneQueue(connection, Lane.CONTROL, 100, 1 << 20);
        List<Message> left = new ArrayList<>();
        CountDownLatch all = new CountDownLatch(4);
        BaseSubscriber<Payload> channel = new BaseSubscriber<>() {
            @Override
            protected void hookOnSubscribe(org.reactivestreams.Subscription subscription) {
                subscription.request(1);
            }

            @Override
            protected void hookOnNext(Payload payload) {
                try {
                    for (Message message : Batch.decode(payload.getData())) {
                        left.add(message);
                        all.countDown();
                    }
                } catch (com.google.protobuf.InvalidProtocolBufferException broken) {
                    throw new AssertionError(broken);
                }
                payload.release();
                request(1);
            }
        };
        Thread a = new Thread(() -> offer(outbox, 1));
        Thread b = new Thread(() -> offer(outbox, 2));
        a.start();
        b.start();
        outbox.subscribe(channel);
        all.await();
        a.join();
        b.join();
        connection.execute(() -> connection.ended = true);
        connection.loop.join();
        for (int term = 1; term <= 2; term++) {
            long of = term;
            List<Long> order = left.stream().filter(message -> message.getTerm() == of).map(Message::getIndex).toList();
            if (!order.equals(List.of(1L, 2L))) {
                throw new AssertionError("producer " + term + " sent 1, 2; " + order + " left");
            }
        }
        if (outbox.waitingMessages() != 0) {
            throw new AssertionError(outbox.waitingMessages() + " are still counted");
        }
    }

    private static void offer(LaneQueue outbox, int term) {
        for (int index = 1; index <= 2; index++) {
            if (!outbox.offer(Message.newBuilder().setTerm(term).setIndex(index).build())) {
                throw new AssertionError("refused");
            }
        }
    }

    private LaneQueueScenes() {}
}
