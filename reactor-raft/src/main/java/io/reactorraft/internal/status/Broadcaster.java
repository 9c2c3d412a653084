package io.reactorraft.internal.status;

import io.reactorraft.Peer;
import io.reactorraft.internal.threads.SerialQueue;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/**
 * The hot stream of all members' {@link Peer}s. A subscriber gets the latest value when it asks. If the signal thread
 * is blocked, only the latest value is kept.
 *
 * <p><b>Threads.</b> The loop shows and ends; only the signal thread emits.
 */
public final class PeerBroadcaster {
    private final SerialQueue signals;
    private final Sinks.Many<List<Peer>> sink = Sinks.many().replay().latest();
    private final AtomicReference<@Nullable List<Peer>> waiting = new AtomicReference<>();
    private final Flux<List<Peer>> onWorker;
    private List<Peer> shown = List.of();

    public PeerBroadcaster(SerialQueue signals) {
        this.signals = signals;
        // Behind onBackpressureLatest, so that requests are served on the signal thread as well.
        this.onWorker = sink.asFlux().onBackpressureLatest().subscribeOn(signals);
    }

    /** Once a tick: shows the peers if anything has changed. */
    public void show(List<Peer> peers) {
        if (peers.equals(shown)) {
            return;
        }
        shown = peers;
        if (waiting.getAndSet(peers) == null) {
            signals.post(() -> {
                List<Peer> latest = waiting.getAndSet(null);
                if (latest != null) {
                    sink.tryEmitNext(latest);
                }
            });
        }
    }

    public void end() {
        signals.post(sink::tryEmitComplete);
    }

    public Flux<List<Peer>> flux() {
        return Flux.defer(() -> signals.ended() ? sink.asFlux() : onWorker);
    }
}
