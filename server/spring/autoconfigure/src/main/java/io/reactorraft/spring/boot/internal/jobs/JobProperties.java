package io.reactorraft.spring.boot.internal.jobs;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of scheduled {@link io.reactorraft.spring.LeaderOnly} methods, and of the jobs of {@code RaftJobs}. An
 * invalid value fails the start. The condition {@code OnJobMemory} reads the property {@code memory} by itself, because
 * conditions are evaluated before this bean exists.
 *
 * <p>An instance with {@code memory=false} runs firings without claiming them. If a job moves from there to an instance
 * that records runs, the group may consider those firings missed, and run the last of them again. Fixed members
 * avoid that in a rollout: their group starts to record a job only when an instance that records runs first owns it.
 *
 * @param memory Whether the group records the runs of scheduled @LeaderOnly methods, so that each firing runs once.
 *     False has the effect of remember = false on all of them.
 * @param readyTimeout Maximum time that jobs wait for the application to become ready. With 0s, jobs do not wait for
 *     application runners.
 * @param threads Number of threads on each instance for jobs scheduled through RaftJobs.
 * @param maxMetered Maximum number of jobs with their own meters. Additional jobs share one set of meters.
 */
@ConfigurationProperties("reactor-raft.jobs")
public record JobProperties(
        @DefaultValue("true") boolean memory,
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
