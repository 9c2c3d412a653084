package io.reactorraft.evolution;

import io.reactorraft.RaftException;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.RaftStatus;
import io.reactorraft.StateMachine;
import io.reactorraft.codec.EvolvingCodec;

/**
 * A {@link StateMachine} that says which version of its rules each command needs. A command enters the log only once its version is in
 * force, so no member gets a command that it cannot read. Unlike an {@link EvolvingCodec}, this also protects members that are down.
 *
 * <p><b>The version rises only when something new is used,</b> so a release can be rolled back until then. The leader raises it once all
 * members are reachable and know it, and only in two cases:
 *
 * <ul>
 *   <li>A command waits for it. The version rises to that of the command. If some member does not know that version, nothing rises, and
 *       after two election timeouts the command fails with {@link RaftException.Overloaded}, which names those members. Other commands
 *       pass a command that waits.
 *   <li>{@link StateMachine#wantedVersion} asks for it. For a state machine of this kind, that answers 1 unless you override it.
 * </ul>
 *
 * <p>So raising {@link StateMachine#version} alone changes nothing. To put a changed rule for an old command in force, answer the new
 * version from {@code wantedVersion()}. If {@link #versionOf} answers it for that command, updated members refuse the command until the
 * rollout ends. A group that begins empty also follows only the
 * wanted version: once you will not roll back any more, answer the new version there. A group that begins with the state of a survivor or
 * of a store keeps the version of that state. A group that is {@linkplain RaftNodeBuilder#found founded from a backup} follows the latest
 * version that all its members know, because a backup does not say which version it needs.
 *
 * <p>Rollback also needs snapshots that the old code can read: see {@link StateMachine#snapshot(int)}. {@link RaftStatus#rules} shows
 * the version in force.
 *
 * @param <C> the commands of the state machine
 */
public interface VersionedCommands<C> {

    /**
     * The first {@linkplain StateMachine#version version} whose code reads and applies this command as it is meant. Called on the thread
     * that proposes, so the answer must depend on the command alone.
     *
     * <p>If it throws, or answers more than {@link StateMachine#version}, that proposal alone fails with an {@link IllegalStateException}.
     */
    int versionOf(C command);
}
