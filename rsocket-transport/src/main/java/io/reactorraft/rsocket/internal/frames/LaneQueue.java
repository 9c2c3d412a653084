package io.reactorraft.rsocket.internal.frames;

import io.netty.buffer.ByteBuf;
import io.reactorraft.proto.Message;
import io.reactorraft.spi.internal.Rounds;
import io.rsocket.Payload;
import io.rsocket.util.ByteBufPayload;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Operators;
import reactor.util.concurrent.Queues;

/**
 * The outbound message queue of one lane (a priority class of messages) on one connection, and the publisher for that lane's channel. If
 * the connection is lost, the queued messages are dropped, and Raft resends what is still needed.
 *
 * <p><b>Threads.</b> Any thread may call {@link #offer}, which never blocks. The subscriber runs only on the connection's event loop. The
 * loop is woken once for all new messages, at the end of the offering thread's {@linkplain Rounds round} of tasks.
 *
 * <p><b>Limits.</b> Messages stay here, unencoded, while the receiver has no demand or the connection is congested. So the limits on their
 * number and size bound the memory of the lane.
 *
 * <p>This is a custom publisher because no Reactor operator batches whatever is queued at the moment when demand arrives.
 */
public final class LaneQueue extends Flux<Payload> implements Subscription {

    private final FrameConnection connection;
    private final Lane lane;
    private final int maxMessages;
    private final long maxBytes;
    private final Queue<Message> queue =
            Queues.<Message>unboundedMultiproducer().get();
    private final AtomicInteger waitingMessages = new AtomicInteger();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicInteger pendingDrains = new AtomicInteger();
    private final AtomicLong requested = new AtomicLong();
    private final AtomicBoolean subscribed = new AtomicBoolean();
    private final AtomicBoolean overflowed = new AtomicBoolean();
    private final Runnable wakeUp = this::drainSoon;
    private volatile boolean finishing;
    private volatile boolean cancelled;

    // Only the event loop uses the fields below.
    private @Nullable CoreSubscriber<? super Payload> subscriber;
    private @Nullable Message next;
    private final List<Message> batch = new ArrayList<>();

    public LaneQueue(FrameConnection connection, Lane lane, int maxMessages, long maxBytes) {
        this.connection = connection;
        this.lane = lane;
        this.maxMessages = maxMessages;
        this.maxBytes = maxBytes;
        connection.onRelief(lane, this::drainSoon);
    }

    /** Queues the message. Returns false if it would exceed a limit, or if the channel has ended. */
    public boolean offer(Message message) {
        int bytes = Batch.sizeOf(message);
        if (cancelled || finishing) {
            return false;
        }
        if (waitingMessages.incrementAndGet() > maxMessages) {
            waitingMessages.decrementAndGet();
            return false;
        }
        if (waitingBytes.addAndGet(bytes) > maxBytes) {
            waitingMessages.decrementAndGet();
            waitingBytes.addAndGet(-bytes);
            return false;
        }
        queue.add(message);
        Rounds.wake(wakeUp);
        return true;
    }

    /** Whether this is the first overflow since the last batch was sent. Only that overflow needs to be reported. */
    public boolean firstOverflow() {
        return overflowed.compareAndSet(false, true);
    }

    int waitingMessages() {
        return waitingMessages.get();
    }

    /** Stops accepting messages, and completes the channel once the queued messages are sent. */
    public void finish() {
        finishing = true;
        drainSoon();
    }

    @Override
    public void subscribe(CoreSubscriber<? super Payload> actual) {
        if (!subscribed.compareAndSet(false, true)) {
            Operators.error(actual, new IllegalStateException("an outbox feeds one channel alone"));
            return;
        }
        connection.execute(() -> {
            subscriber = actual;
            actual.onSubscribe(this);
        });
    }

    @Override
    public void request(long n) {
        if (Operators.validate(n)) {
            requested.accumulateAndGet(n, Operators::addCap);
            drainSoon();
        }
    }

    @Override
    public void cancel() {
        cancelled = true;
        drainSoon();
    }

    private void drainSoon() {
        if (pendingDrains.getAndIncrement() == 0) {
            connection.execute(this::drain);
        }
    }

    private void drain() {
        int seen = pendingDrains.get();
        do {
            try {
                drainOnce();
            } catch (Throwable broken) {
                // Sending failed, e.g. for lack of direct memory. Fail, so that a stuck channel does not look healthy.
                cancelled = true;
                batch.clear();
                discard();
                connection.fail(broken);
            }
            seen = pendingDrains.addAndGet(-seen);
        } while (seen != 0);
    }

    private void drainOnce() {
        CoreSubscriber<? super Payload> channel = subscriber;
        while (!cancelled && channel != null && requested.get() > 0 && !connection.congested(lane)) {
            Payload payload = nextBatch();
            if (payload == null) {
                break;
            }
            if (requested.get() != Long.MAX_VALUE) {
                requested.decrementAndGet();
            }
            overflowed.set(false);
            connection.send(lane, () -> channel.onNext(payload));
        }
        if (cancelled) {
            discard();
        } else if (finishing && channel != null && next == null && queue.isEmpty()) {
            cancelled = true;
            connection.send(lane, channel::onComplete);
        }
    }

    private @Nullable Payload nextBatch() {
        int bytes = 0;
        Message message;
        while ((message = peek()) != null) {
            int size = Batch.sizeOf(message);
            if (bytes > 0 && bytes + size > Batch.FULL_BYTES) {
                break;
            }
            next = null;
            bytes += size;
            batch.add(message);
        }
        if (batch.isEmpty()) {
            return null;
        }
        ByteBuf buffer = Batch.encode(batch, bytes, connection.alloc());
        waitingMessages.addAndGet(-batch.size());
        waitingBytes.addAndGet(-bytes);
        batch.clear();
        return ByteBufPayload.create(buffer);
    }

    private @Nullable Message peek() {
        if (next == null) {
            next = queue.poll();
        }
        return next;
    }

    private void discard() {
        next = null;
        while (queue.poll() != null) {
            // Drop the message. The owner of the connection reports the peer as unreachable.
        }
        waitingMessages.set(0);
        waitingBytes.set(0);
    }
}
