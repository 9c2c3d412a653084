package io.reactorraft.internal.state;

import io.reactorraft.Codec;
import io.reactorraft.RaftException;
import io.reactorraft.spi.internal.RaftSchedulers;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * The gate between a node and its state machines, which the stop closes. A program closes its database after the stop, and a call that
 * comes later may crash the process.
 *
 * <p>Calls on the apply thread only pass {@link #check}, since the stop can wait for that thread. A snapshot's Flux is read on threads of
 * the store, and the commands of other releases on threads that may block, so those calls are counted.
 *
 * <p><b>Threads.</b> Any.
 */
public final class StateMachineGate {

    private final AtomicInteger running = new AtomicInteger();
    private final Sinks.Empty<Void> closing = Sinks.empty();
    private final Sinks.Empty<Void> idle = Sinks.empty();

    /** Weak, because a store may drop a snapshot without a word, and each may hold a copy of the state. */
    private final Set<CapturedFlux> unread =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private volatile @Nullable Supplier<? extends RaftException> refusal;

    /** Throws once the gate is closed. */
    public void check() {
        Supplier<? extends RaftException> why = refusal;
        if (why != null) {
            throw why.get();
        }
    }

    /** The same codec, behind the gate. */
    <T> Codec<T> guard(Codec<T> codec) {
        return new Codec<>() {
            @Override
            public ByteBuffer encode(T value) {
                check();
                return codec.encode(value);
            }

            @Override
            public ByteBuffer encodeCommand(T command) {
                check();
                return codec.encodeCommand(command);
            }

            @Override
            public T decode(ByteBuffer bytes) {
                check();
                return codec.decode(bytes);
            }

            @Override
            public T decodeResult(ByteBuffer bytes) {
                check();
                return codec.decodeResult(bytes);
            }
        };
    }

    /** The same Flux of a snapshot, behind the gate. The closing cancels the Flux, and fails its subscriber. */
    Flux<ByteBuffer> guard(Flux<ByteBuffer> snapshot) {
        CapturedFlux captured = new CapturedFlux(snapshot, this);
        unread.add(captured);
        return captured.takeUntilOther(closing.asMono()).concatWith(Mono.fromRunnable(this::check));
    }

    void subscribed(CapturedFlux captured) {
        unread.remove(captured);
    }

    /** Makes the call unless the gate is closed, and answers whether it did. */
    public boolean run(Runnable call) {
        running.incrementAndGet(); // before the check, so that a later close waits for this call
        try {
            boolean isOpen = refusal == null;
            if (isOpen) {
                call.run();
            }
            return isOpen;
        } finally {
            leave();
        }
    }

    private void leave() {
        if (running.decrementAndGet() == 0 && refusal != null) {
            idle.tryEmitEmpty();
        }
    }

    /**
     * Closes the gate at once, and has the state machines release what they have captured. The result completes when no counted call runs
     * any more. Never fails. A release may block, so it goes by way of {@code timers} to a thread that may block.
     */
    public Mono<Void> close(Supplier<? extends RaftException> why, Scheduler timers) {
        return close(why, release -> {
            timers.schedule(() -> RaftSchedulers.offTimers().schedule(release));
        });
    }

    /** The same, for a caller whose thread may block. */
    Mono<Void> closeOnThisThread(Supplier<? extends RaftException> why) {
        return close(why, Runnable::run);
    }

    private Mono<Void> close(Supplier<? extends RaftException> why, Executor releasing) {
        running.incrementAndGet();
        refusal = why;
        releasing.execute(() -> {
            try {
                closing.tryEmitEmpty();
                takeUnread().forEach(CapturedFlux::giveUp);
            } finally {
                leave();
            }
        });
        return idle.asMono();
    }

    private List<CapturedFlux> takeUnread() {
        synchronized (unread) {
            List<CapturedFlux> all = List.copyOf(unread);
            unread.clear();
            return all;
        }
    }
}
