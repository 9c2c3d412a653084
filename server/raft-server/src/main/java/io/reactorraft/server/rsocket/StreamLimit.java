package io.reactorraft.server.rsocket;

import io.reactorraft.server.api.Problem;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.Flux;

/** Refuses streams of one kind while too many are open. Any thread. */
final class StreamLimit {

    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

    private final AtomicInteger open = new AtomicInteger();
    private final int limit;
    private final String refusal;

    StreamLimit(int limit, String refusal) {
        this.limit = limit;
        this.refusal = refusal;
    }

    <T> Flux<T> counted(Flux<T> stream) {
        return Flux.using(this::enter, entered -> stream, entered -> open.decrementAndGet());
    }

    private int enter() {
        int now = open.incrementAndGet();
        if (now > limit) {
            open.decrementAndGet();
            throw Problem.overloaded(refusal, RETRY_AFTER);
        }
        return now;
    }
}
