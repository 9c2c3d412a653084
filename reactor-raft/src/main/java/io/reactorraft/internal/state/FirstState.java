package io.reactorraft.internal.state;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * What a state machine holds before its first command. A snapshot that has no bytes for the state machine stands for this state.
 *
 * <p><b>Threads.</b> Any.
 */
public final class FirstState {
    private final String whose;
    private final boolean isEmpty;
    private final Function<Scheduler, Mono<Flux<ByteBuffer>>> source;

    private FirstState(PartState part, boolean isEmpty, Function<Scheduler, Mono<Flux<ByteBuffer>>> source) {
        this.whose = part.description();
        this.isEmpty = isEmpty;
        this.source = source;
    }

    /** {@code saved} is empty if the directory lacks the state, which it need not have if it began with a snapshot. */
    public static FirstState onDisk(PartState part, Mono<Flux<ByteBuffer>> saved, int buffersAhead) {
        return new FirstState(part, false, thread -> saved.map(buffers -> buffers.publishOn(thread, buffersAhead)));
    }

    public static FirstState inMemory(PartState part, List<ByteBuffer> buffers) {
        return new FirstState(
                part,
                buffers.isEmpty(),
                thread -> Mono.just(Flux.fromIterable(buffers).map(ByteBuffer::asReadOnlyBuffer)));
    }

    /** Whether it is known to have no bytes, like the snapshots that it stands for. */
    boolean isEmpty() {
        return isEmpty;
    }

    /** Emits the content, which a state machine may read on {@code thread}. If there is none, fails if it is required. */
    Mono<Flux<ByteBuffer>> content(Scheduler thread, boolean isRequired) {
        return source.apply(thread)
                .switchIfEmpty(
                        isRequired
                                ? Mono.error(() -> new IllegalStateException("the snapshot lacks the state of " + whose
                                        + ", and the data directory has no first state"))
                                : Mono.empty());
    }
}
