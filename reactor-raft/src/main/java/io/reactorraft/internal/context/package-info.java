/**
 * The settings, the services and the life cycle that all components of a node share. Begin with {@code NodeContext},
 * which holds {@code NodeSettings}, {@code NodeServices} and {@code Lifecycle}.
 *
 * <p><b>Threads.</b> Any thread may call these classes.
 *
 * <p><b>Life cycle.</b> A node goes through {@code NEW → STARTING → RUNNING → STOPPING → CLOSED}. One thread wins each
 * transition and does its work, and other threads wait for the result. If a start fails, everything that the start had
 * opened is closed again.
 *
 * <p><b>Errors.</b> Any {@code Error} from a subscriber, the log or the transport ends the node. Reactor does not
 * signal a {@code LinkageError} or an {@code OutOfMemoryError}, but throws the error on a thread where it would go
 * unnoticed. So {@code ErrorWatch} watches the schedulers of the runtime and the services that the runtime calls.
 */
@NullMarked
package io.reactorraft.internal.context;

import org.jspecify.annotations.NullMarked;
