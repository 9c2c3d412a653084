package io.reactorraft.spring.boot.internal.node;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * A property of the node beside {@code RaftProperties}, whose constructor is released.
 *
 * @param leaderPriority A leader hands over to a fit member with a higher priority, once no leader-only method runs. May be negative.
 */
@ConfigurationProperties("reactor-raft")
record PriorityProperties(@DefaultValue("0") int leaderPriority) {

    /** An empty value switches off what another file has set. */
    static PriorityProperties of(Environment environment) {
        return new PriorityProperties(Binder.get(environment)
                .bind("reactor-raft.leader-priority", Integer.class)
                .orElse(0));
    }
}
