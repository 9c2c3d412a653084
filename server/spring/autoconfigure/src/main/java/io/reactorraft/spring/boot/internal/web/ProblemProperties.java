package io.reactorraft.spring.boot.internal.web;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The property of the {@link ProblemAdvice}.
 *
 * @param problems Whether a web handler that fails with a RaftException or a GapException responds with problem details
 *     and a matching HTTP status.
 */
@ConfigurationProperties(ProblemProperties.PREFIX)
public record ProblemProperties(@DefaultValue("false") boolean problems) {
    static final String PREFIX = "reactor-raft.web";
}
