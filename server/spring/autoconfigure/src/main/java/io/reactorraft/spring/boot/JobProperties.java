package io.reactorraft.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * The scheduled methods with {@link io.reactorraft.spring.LeaderOnly}. {@link OnJobMemory} reads the property before there are beans.
 *
 * @param memory Whether the group remembers scheduled @LeaderOnly methods, so that each firing runs once. Default: true, but false with
 *     fixed members.
 */
@ConfigurationProperties("reactor-raft.jobs")
record JobProperties(@Nullable Boolean memory) {}
