package io.reactorraft.coordination;

import java.util.Optional;
import java.util.concurrent.CancellationException;
import reactor.core.publisher.Mono;

/**
 * The turn of one run on a thread that other work shares: see {@link Job#inTurns}. While a firing waits for its turn it is only due, so a
 * stop leaves it to the next owner. The work finds its turn in Reactor's {@code Context}, under the key {@code JobTurn.class}.
 */
public interface JobTurn {
    /** Emits true once the thread is kept for the run. The firing is claimed then. After false, a new turn is tried a second later. */
    Mono<Boolean> begin();

    /** The run has exceeded its timeout, and is about to be cancelled. May block. */
    default void interrupt() {}

    /**
     * Asked once work has ended that was cancelled, as it is when the session is lost. Work that cannot be cancelled goes on while its
     * {@code cancel()} waits for it, and tells its outcome here. Must not block.
     *
     * @return empty if the work has succeeded, or else why it has failed. A {@link CancellationException} says that it was broken off
     */
    default Optional<Throwable> errorAfterCancel() {
        return Optional.of(new CancellationException());
    }

    /** Called once, whatever became of the turn. If the work still runs, an operator has freed the run. Must not block. */
    default void end() {}
}
