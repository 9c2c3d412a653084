package io.reactorraft;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A state that a snapshot stands for without holding its bytes, kept in memory. A new state machine has that state anyway. A state machine
 * that has applied commands needs the bytes to get back there, or it would apply the same commands twice.
 *
 * <p><b>Threads.</b> Apply thread only.
 */
final class KeptState {
    private final StateMachine<?, ?> machine;
    private @Nullable Mono<List<ByteBuffer>> kept;

    KeptState(StateMachine<?, ?> machine) {
        this.machine = machine;
    }

    /** Captures the present state, unless a state is kept already. The state machine can take commands even if that fails. */
    void keep(int version) {
        if (kept != null) {
            return;
        }
        try {
            kept = machine.snapshot(version)
                    .map(ReplicatedState::copy)
                    .collectList()
                    .cache();
            kept.subscribe(captured -> {}, failed -> {}); // whoever needs the state is told
        } catch (RuntimeException | Error failed) {
            kept = Mono.error(failed);
        }
    }

    boolean isKept() {
        return kept != null;
    }

    /** What the state machine wrote; empty if no state is kept. */
    Flux<ByteBuffer> buffers() {
        return kept == null
                ? Flux.empty()
                : kept.flatMapIterable(buffers -> buffers).map(ByteBuffer::asReadOnlyBuffer);
    }

    /** Brings the state machine back to the kept state. {@code whose} names the state machine in the error if no state is kept. */
    Mono<Void> restore(String whose) {
        return kept == null
                ? Mono.error(new IllegalStateException(
                        "the snapshot is from before the group had " + whose + ": restart this member"))
                : kept.flatMap(captured -> machine.restore(buffers()));
    }

    /**
     * Has the state machine load its content of a snapshot. A snapshot that the state machine did not write itself may be empty, and {@code
     * restore} may then change nothing. So the state of a new state machine is kept after an empty snapshot, and replaces later empty ones.
     */
    Mono<Void> load(SnapshotContent content, boolean isNew, int version) {
        return machine.restore(content.ofStateMachine().switchIfEmpty(buffers().onErrorComplete()))
                .then(content.wasRead())
                .doOnNext(end -> {
                    if (isNew && content.isEmpty()) {
                        keep(version);
                    }
                })
                .then();
    }
}
