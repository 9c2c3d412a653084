package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.RaftConfig;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * A node property that cannot be added to {@code RaftTuning}, because that constructor is released API.
 *
 * @param haltOnOtherOutcome Whether an instance halts if it accepts a command that the group rejected, or vice versa.
 *     If false, it only raises an alarm and continues to serve from its diverged state.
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
