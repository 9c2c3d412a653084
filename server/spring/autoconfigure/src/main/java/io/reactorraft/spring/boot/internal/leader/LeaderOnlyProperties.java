package io.reactorraft.spring.boot.internal.leader;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of {@link io.reactorraft.spring.LeaderOnly} methods. A shutdown waits for running methods, so that
 * they do not overlap with the calls of the next leader. The timeout keeps a method that hangs from blocking the
 * shutdown.
 *
 * @param stopTimeout How long a shutdown waits for running @LeaderOnly methods before other beans stop. Keep it below
 *     spring.lifecycle.timeout-per-shutdown-phase.
 */
@ConfigurationProperties("reactor-raft.leader-only")
public record LeaderOnlyProperties(@DefaultValue("20s") Duration stopTimeout) {}
