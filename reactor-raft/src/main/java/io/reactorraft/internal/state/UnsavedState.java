package io.reactorraft.internal.state;

import io.reactorraft.codec.LossyValueException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Remembers that the codec of a {@code PureMachine} has refused the state, whether for a snapshot, a backup or a store. The same state
 * fails again, and on every member, so one failure is enough to act.
 *
 * <p><b>Threads.</b> Any.
 */
public final class UnsavedState {
    private final String description;
    private volatile @Nullable String reason;
    private volatile boolean awaitsRepair;

    UnsavedState(String description) {
        this.description = description;
    }

    Flux<ByteBuffer> watch(Flux<ByteBuffer> snapshot) {
        return snapshot.doOnError(this::refused).doOnComplete(this::forget);
    }

    private void refused(Throwable failure) {
        // Callers get this text, and the message of another exception may quote the state.
        reason = description + " has a state that cannot be saved: "
                + (failure instanceof LossyValueException
                        ? failure.getMessage()
                        : failure.getClass().getName());
        awaitsRepair = true;
    }

    /** The state was saved or replaced. */
    void forget() {
        awaitsRepair = false;
        reason = null;
    }

    /** Why the latest attempt to save the state has failed, or null if it has succeeded. */
    public @Nullable String reason() {
        return reason;
    }

    /** Whether a command must repair the state to be appended. */
    public boolean awaitsRepair() {
        return awaitsRepair;
    }

    /** A command that repairs the state is on its way. If it is lost, the next attempt to save fails again. */
    public void repairComes() {
        awaitsRepair = false;
    }
}
