package io.reactorraft.testkit;

import io.reactorraft.StateMachine;
import java.io.Serializable;

/**
 * Creates an empty state machine in another JVM. Use a constructor reference such as {@code Seats::new}, or a lambda
 * that uses only static members and serializable local variables.
 */
@FunctionalInterface
public interface StateMachineFactory<C, R> extends Serializable {
    /** A new state machine, to which nothing has been applied. */
    StateMachine<C, R> create();
}
