package io.reactorraft.internal.stream;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;

/** A subscriber that requests only what the test says. */
class Received<T> extends BaseSubscriber<T> {
    final List<T> seen = new ArrayList<>();
    private final long firstDemand;

    @Nullable
    Throwable error;

    Received(long firstDemand) {
        this.firstDemand = firstDemand;
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
        if (firstDemand > 0) {
            request(firstDemand);
        }
    }

    @Override
    protected void hookOnNext(T value) {
        seen.add(value);
    }

    @Override
    protected void hookOnError(Throwable failure) {
        error = failure;
    }

    /** The values of a stream that is still open. */
    List<T> values() {
        assertThat(error).isNull();
        assertThat(isDisposed()).isFalse();
        return seen;
    }
}
