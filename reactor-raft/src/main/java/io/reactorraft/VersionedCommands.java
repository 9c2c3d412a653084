package io.reactorraft;

/**
 * A {@link StateMachine} that says which version of its rules each command needs. A command enters the log only once its version is in
 * force, so no member gets a command that it cannot read.
 *
 * @param <C> the commands of the state machine
 */
public interface VersionedCommands<C> {

    /**
     * The first {@linkplain StateMachine#version version} whose code reads and applies this command as it is meant. Called on the thread
     * that proposes, so the answer must depend on the command alone.
     */
    int versionOf(C command);
}
