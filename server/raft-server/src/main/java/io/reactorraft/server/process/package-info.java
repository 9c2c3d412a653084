/**
 * Runs a job, which here is a command with all processes that it starts. Begin with {@code Job}, which starts and
 * signals the job, and reports when its last process has ended. {@code JobProcesses} finds those processes. This
 * package knows nothing of locks or clusters.
 */
@NullMarked
package io.reactorraft.server.process;

import org.jspecify.annotations.NullMarked;
