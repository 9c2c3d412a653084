package io.reactorraft.spring.boot.internal.node;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * A node property that cannot be added to {@code RaftProperties}, because that constructor is released API.
 *
 * @param leaderPriority Priority of this member for leadership, which may be negative. The leader hands over to a
 *     healthy member with a higher priority once no leader-only method is running.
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
