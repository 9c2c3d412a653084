package io.reactorraft.spring.boot.internal.leader;

import java.lang.reflect.Method;

/** Hears of each call of a {@link io.reactorraft.spring.LeaderOnly} method, on the caller's thread. The run of a claimed firing is no call. */
public interface CallListener {

    /** If {@code runs} is false, this instance lacks the leadership or is giving it up, and the call does nothing. */
    void called(Method method, boolean runs);
}
