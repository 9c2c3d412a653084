/**
 * The threads of the coordination. Begin with {@code Workers}, which has the threads of one process.
 * {@code CancelThreads} cancel work that has lost its lock, and {@code CallbackThreads} run the subscribers of a
 * client.
 */
@NullMarked
package io.reactorraft.coordination.internal.threads;

import org.jspecify.annotations.NullMarked;
