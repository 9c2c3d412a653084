package io.reactorraft.spring.boot.internal.leader;

import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;

/**
 * The leadership that an instance needs to run a {@link io.reactorraft.spring.LeaderOnly} method. Through this
 * interface, {@link LeaderOnlyInterceptor} treats the group's leadership and named leaderships alike. It uses
 * {@link #hold} for an ordinary method, and {@link #untilLoss} for a publisher. Any thread may call the methods.
 */
public interface RequiredLeadership {

    /** Returns whether this instance holds the leadership at present. */
    boolean isHeld();

    /**
     * Keeps the leadership from being moved to spread jobs, until the result is disposed of. The leadership can still
     * be lost. Returns null if this instance does not hold the leadership.
     */
    default @Nullable Disposable hold() {
        return isHeld() ? Disposables.single() : null;
    }

    /**
     * Returns an operator that cancels the work, and completes, when this instance loses its present leadership.
     * Returns null if this instance does not hold the leadership.
     */
    @Nullable
    UnaryOperator<Flux<Object>> untilLoss();
}
