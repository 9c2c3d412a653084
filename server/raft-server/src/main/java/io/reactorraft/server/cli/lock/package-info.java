/**
 * The commands that take and list locks. {@code HttpLockClaim} waits and releases, {@code LockSession} sends heartbeats, and
 * {@code GuardedJob} ends the job when trust ends.
 */
@NullMarked
package io.reactorraft.server.cli.lock;

import org.jspecify.annotations.NullMarked;
