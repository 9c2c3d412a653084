package io.reactorraft.spring.boot.internal.leader;

import java.lang.reflect.Method;

/**
 * Is notified whenever a call of a {@link io.reactorraft.spring.LeaderOnly} method is let through or skipped. A skipped
 * call of a timer is otherwise silent, so {@code CallMeters} counts the calls through this interface. The listener runs on the
 * caller's thread. The run of a claimed firing is not reported as a call.
 */
public interface CallListener {

    /**
     * Reports one call.
     *
     * @param runs false if the call is skipped, because this instance lacks the leadership or is giving it up
     */
    void called(Method method, boolean runs);
}
