/**
 * The measurements and traces of a node, for Micrometer. Begin with {@code MicrometerMetrics}, which makes the meters.
 * {@code ObservationTracing} observes proposals.
 */
@NullMarked
package io.reactorraft.micrometer;

import org.jspecify.annotations.NullMarked;
