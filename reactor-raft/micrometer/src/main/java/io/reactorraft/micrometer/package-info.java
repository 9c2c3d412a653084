/**
 * Integrates a node with Micrometer. Begin with {@code MicrometerMetrics}, which publishes the meters.
 * {@code ObservationTracing} traces proposals.
 */
@NullMarked
package io.reactorraft.micrometer;

import org.jspecify.annotations.NullMarked;
