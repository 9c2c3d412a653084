package io.reactorraft.internal.status;

import io.reactorraft.internal.threads.SerialQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/**
 * A hot stream of a value. A subscriber gets the latest value when it asks. If the signal thread
 * is blocked, only the latest value is kept.
 *
 * <p><b>Threads.</b> The loop shows and ends; only the signal thread emits.
 */
public final class Broadcaster<T> {
    private final SerialQueue signals;
    private final Sinks.Many<T> sink = Sinks.many().replay().latest();
    private final AtomicReference<@Nullable T> waiting = new AtomicReference<>();
    private final Flux<T> onWorker;
    private @Nullable T shown;

    public Broadcaster(SerialQueue signals) {
        this.signals = signals;
        // Behind onBackpressureLatest, so that requests are served on the signal thread as well.
        this.onWorker = signals.streams().subscribeOn(sink.asFlux().onBackpressureLatest());
    }

    /** Shows the value if it has changed. */
    public void show(T value) {
        if (value.equals(shown)) {
            return;
        }
        shown = value;
        if (waiting.getAndSet(value) == null) {
            signals.post(() -> {
                T latest = waiting.getAndSet(null);
                if (latest != null) {
                    sink.tryEmitNext(latest);
                }
            });
        }
    }

    public void end() {
        signals.post(sink::tryEmitComplete);
    }

    public Flux<T> flux() {
        return Flux.defer(() -> signals.ended() ? sink.asFlux() : onWorker);
    }
}
