/**
 * The commands that take and list locks. {@code HttpLockRequest} waits and releases, {@code LockSession} sends
 * heartbeats, and {@code GuardedJob} ends the job when trust ends. {@code register} uses the same sessions and jobs for
 * a key. Begin with {@code LockCommand}.
 */
@NullMarked
package io.reactorraft.server.cli.lock;

import org.jspecify.annotations.NullMarked;
