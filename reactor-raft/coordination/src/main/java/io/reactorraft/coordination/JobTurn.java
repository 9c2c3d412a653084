package io.reactorraft.coordination;

import java.util.Optional;
import java.util.concurrent.CancellationException;
import reactor.core.publisher.Mono;

/**
 * Reserves a shared thread for one run of a job. See {@link Job#inTurns}. A firing that is waiting for its thread is
 * not yet recorded as started, so the next owner runs it if this instance stops. The work can read its turn from
 * Reactor's {@code Context} under the key {@code JobTurn.class}.
 */
public interface JobTurn {
    /** Emits true once a thread is reserved, which lets the firing start. After false, a new reservation is tried in 1 s. */
    Mono<Boolean> begin();

    /** Called when the run has exceeded its timeout and is about to be cancelled. May block. */
    default void interrupt() {}

    /**
     * Returns the outcome of work that was cancelled, for example because the session was lost. Called after the work
     * has ended. Work that cannot be cancelled continues while its {@code cancel()} waits, and reports its real outcome
     * here. Must not block.
     *
     * @return empty if the work succeeded, or else its error. A {@link CancellationException} marks the run as aborted
     */
    default Optional<Throwable> errorAfterCancel() {
        return Optional.of(new CancellationException());
    }

    /**
     * Called exactly once when the reserved thread is no longer needed, whatever the outcome. The work can still be running only if an
     * operator has freed the run's lock. Must not block.
     */
    default void end() {}
}
