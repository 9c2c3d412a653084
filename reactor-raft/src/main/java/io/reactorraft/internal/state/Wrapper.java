package io.reactorraft.internal.state;

import io.reactorraft.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * A state machine of the test kit that stands in for an application's. It cannot implement the optional interfaces for some
 * applications only, so the node looks for them behind it.
 */
public interface Wrapper {

    /** The state machine behind this one, if that has the optional interface and the node is to use it. */
    <T> @Nullable T wrapped(Class<T> optional);

    /** Whether several members stand in for one state machine. Its state is then not that of this member's index, so it is not hashed. */
    default boolean sharesState() {
        return false;
    }

    /** The state machine as this optional interface, or null if it does not implement it. */
    static <T> @Nullable T find(StateMachine<?, ?> machine, Class<T> optional) {
        if (optional.isInstance(machine)) {
            return optional.cast(machine);
        }
        return machine instanceof Wrapper wrapper ? wrapper.wrapped(optional) : null;
    }
}
