/**
 * Adapts the starter to the application's libraries, logs, beans and tests. Begin with {@code Library}, which has the
 * oldest supported versions. {@code FallbackBean} defines a bean that the application lacks, and {@code OrderedEvents}
 * publishes events to its listeners.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.host;

import org.jspecify.annotations.NullMarked;
