/**
 * A job: a command with all processes that it starts. {@link io.reactorraft.server.process.Job} starts it, signals it and tells when its last
 * process has ended. Knows nothing of locks or clusters.
 */
@NullMarked
package io.reactorraft.server.process;

import org.jspecify.annotations.NullMarked;
