package io.reactorraft.testkit;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;

/** Requests a number of buffers, and waits for just those. */
final class PacedSubscriber extends BaseSubscriber<ByteBuffer> {
    private final List<ByteString> received = new ArrayList<>();
    private CompletableFuture<Void> reached = new CompletableFuture<>();
    private int expected;

    void ask(int count, Duration patience) throws Exception {
        CompletableFuture<Void> next = new CompletableFuture<>();
        synchronized (this) {
            expected += count;
            reached = next;
        }
        request(count);
        next.get(patience.toSeconds(), TimeUnit.SECONDS);
    }

    synchronized List<ByteString> received() {
        return List.copyOf(received);
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
        // asked for later
    }

    @Override
    protected synchronized void hookOnNext(ByteBuffer buffer) {
        received.add(ByteString.copyFrom(buffer));
        if (received.size() == expected) {
            reached.complete(null);
        }
    }
}
