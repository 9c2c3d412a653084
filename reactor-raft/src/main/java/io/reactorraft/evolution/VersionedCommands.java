package io.reactorraft.evolution;

import io.reactorraft.RaftException;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.RaftStatus;
import io.reactorraft.StateMachine;
import io.reactorraft.codec.EvolvingCodec;

/**
 * A {@link StateMachine} that declares which version each command requires. A command enters the log only once its
 * version is in effect, so no member receives a command that it cannot read. Use it for new rules, and for changes that an
 * {@link EvolvingCodec} cannot describe.
 *
 * <p><b>The version increases only when a new feature is used,</b> so you can roll back a release until then. The
 * leader increases the version once all members are reachable and support it, and only in two cases:
 *
 * <ul>
 *   <li>A command requires it. The group moves to that command's version. If a member does not support it, the version
 *       stays unchanged, and after two election timeouts the command fails with {@link RaftException.Overloaded}, which
 *       names those members. Other commands may overtake the waiting command.
 *   <li>{@link StateMachine#wantedVersion} requests it. For this kind of state machine, that method returns 1 by
 *       default.
 * </ul>
 *
 * <p>Increasing {@link StateMachine#version} alone therefore has no effect. To activate new behaviour for an existing
 * command, return the new version from {@code wantedVersion()}. If you return it from {@link #versionOf} instead,
 * upgraded members reject that command until the rollout is complete.
 *
 * <p>A group that starts empty also moves only to the wanted version, so increase {@code wantedVersion()} once you no
 * longer need a rollback. A group that starts from a surviving instance or from a group store keeps the version of that
 * state. So does a group that restores a backup into a database. A group of fixed members that is
 * {@linkplain RaftNodeBuilder#found bootstrapped from a backup} uses the latest version that all its members support,
 * because its first snapshot takes only the state from the backup.
 *
 * <p>Rollback also requires snapshots that the old code can read: see {@link StateMachine#snapshot(int)}.
 * {@link RaftStatus#rules} shows the version in effect.
 *
 * @param <C> the type of the state machine's commands
 */
public interface VersionedCommands<C> {

    /**
     * Returns the earliest {@linkplain StateMachine#version version} that decodes and applies this command correctly.
     * Called on the proposing thread, so the result must depend only on the command.
     *
     * <p>If this method throws or returns more than {@link StateMachine#version}, only that proposal fails, with an
     * {@link IllegalStateException}.
     */
    int versionOf(C command);
}
