package io.reactorraft.spring.boot.internal.leader;

import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;

/** What an instance needs to run a {@link io.reactorraft.spring.LeaderOnly} method: the leadership of the group, or one with a name. */
public interface RequiredLeadership {

    /** Whether this instance has it now. */
    boolean isHeld();

    /** Keeps the group from moving the leadership elsewhere, until the result is disposed of. Null: this instance does not have it. */
    default @Nullable Disposable hold() {
        return isHeld() ? Disposables.single() : null;
    }

    /** Lets work run until this instance loses what it has now. Then the work is cancelled and completes. Null: it has nothing. */
    @Nullable
    UnaryOperator<Flux<Object>> untilLoss();
}
