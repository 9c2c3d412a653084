package io.reactorraft.internal.apply;

import io.reactorraft.internal.threads.SerialQueue;
import java.util.function.Consumer;
import reactor.core.publisher.Mono;

/**
 * Takes the {@link Applier} from one {@link ApplierStage} to the next, and checks each step.
 *
 * <p><b>Threads.</b> Apply thread, but for {@link #now}.
 */
final class ApplierStages {
    private final SerialQueue applyThread;
    private final Consumer<Throwable> failed;
    private volatile ApplierStage now = ApplierStage.APPLYING;
    private long moves;

    ApplierStages(SerialQueue applyThread, Consumer<Throwable> failed) {
        this.applyThread = applyThread;
        this.failed = failed;
    }

    ApplierStage now() {
        return now;
    }

    void moveTo(ApplierStage next) {
        if (!now.mayBecome(next)) {
            throw new IllegalStateException("the applier cannot go from " + now + " to " + next);
        }
        now = next;
        moves++;
    }

    /** Waits in {@code stage} for an answer. If the applier has moved on by then, the answer is dropped, and so is an error. */
    <T> void await(ApplierStage stage, Mono<T> answer, Consumer<T> then) {
        moveTo(stage);
        long asked = moves;
        answer.subscribe(
                value -> unlessMoved(asked, () -> then.accept(value)),
                error -> unlessMoved(asked, () -> failed.accept(error)));
    }

    private void unlessMoved(long asked, Runnable task) {
        applyThread.post(() -> {
            if (moves == asked) {
                task.run();
            }
        });
    }
}
