/**
 * The server's meters, under the names that its operators rely on. Begin with {@code ServerMetrics}. Only this package
 * of the server uses Micrometer.
 */
@NullMarked
package io.reactorraft.server.metrics;

import org.jspecify.annotations.NullMarked;
