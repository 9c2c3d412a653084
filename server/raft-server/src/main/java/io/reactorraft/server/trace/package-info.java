/** Follows single requests through the cluster, without a tracing library. Begin with {@code TraceLog}. */
@NullMarked
package io.reactorraft.server.trace;

import org.jspecify.annotations.NullMarked;
