/**
 * Shows jobs, locks and sessions: {@code JobsEndpoint} to operators, and {@code CallMeters}, {@code JobMeters} and {@code OverdueJobs} to
 * Micrometer. Tags name methods and jobs of this application, and nothing that callers choose.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.monitoring;

import org.jspecify.annotations.NullMarked;
