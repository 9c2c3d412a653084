package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.RaftConfig;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * A property of the node beside {@code RaftTuning}, whose constructor is released.
 *
 * @param haltOnOtherOutcome Whether an instance halts when it decides a command otherwise than its group. If false, it only raises an
 *     alarm, and serves from its differing state.
 */
@ConfigurationProperties("reactor-raft")
public record OutcomeProperties(@DefaultValue("true") boolean haltOnOtherOutcome) {

    /** The property also counts above a {@code RaftConfig} of the application's, so that an operator needs no new release. */
    public static RaftConfig applyTo(RaftConfig config, Environment environment) {
        return Binder.get(environment)
                .bind("reactor-raft.halt-on-other-outcome", Boolean.class)
                .map(config::withHaltOnOtherOutcome)
                .orElse(config);
    }
}
