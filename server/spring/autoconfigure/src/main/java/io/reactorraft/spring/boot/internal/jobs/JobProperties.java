package io.reactorraft.spring.boot.internal.jobs;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of scheduled {@link io.reactorraft.spring.LeaderOnly} methods, and of the jobs of {@code RaftJobs}. An
 * invalid value fails the start. The condition {@code OnJobMemory} reads the property {@code memory} by itself, because
 * conditions are evaluated before this bean exists.
 *
 * @param memory Whether the group remembers scheduled @LeaderOnly methods, so that each firing runs once. Default:
 *     true, but false with fixed members.
 * @param readyTimeout How long jobs wait for the application to become ready. 0s: they do not wait for its runners.
 * @param threads Threads for the jobs of RaftJobs, on each instance.
 * @param maxMetered How many jobs have meters of their own. Further jobs share one set.
 */
@ConfigurationProperties("reactor-raft.jobs")
public record JobProperties(
        @Nullable Boolean memory,
        @DefaultValue("5m") Duration readyTimeout,
        @DefaultValue("16") int threads,
        @DefaultValue("500") int maxMetered) {
    public JobProperties {
        if (!readyTimeout.isZero() && readyTimeout.compareTo(Duration.ofSeconds(1)) < 0) {
            throw new IllegalArgumentException("reactor-raft.jobs.ready-timeout is " + readyTimeout.toMillis()
                    + " ms, and must be 0s or at least 1s. Give a unit, as in 10m");
        }
        if (threads < 1) {
            throw new IllegalArgumentException("reactor-raft.jobs.threads must be at least 1, got " + threads);
        }
        if (maxMetered < 0) {
            throw new IllegalArgumentException("reactor-raft.jobs.max-metered cannot be negative, got " + maxMetered);
        }
    }
}
