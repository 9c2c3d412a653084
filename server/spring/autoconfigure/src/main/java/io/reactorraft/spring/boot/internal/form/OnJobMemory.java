package io.reactorraft.spring.boot.internal.form;

import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** A condition that matches if the group remembers jobs. */
public final class OnJobMemory extends SpringBootCondition implements ConfigurationCondition {

    @Override
    public ConfigurationPhase getConfigurationPhase() {
        return ConfigurationPhase.REGISTER_BEAN;
    }

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        Form form = Form.of(context.getEnvironment(), context.getBeanFactory());
        boolean remembers = form.remembersJobs(context.getEnvironment());
        return new ConditionOutcome(remembers, Form.MEMORY_PROPERTY + " is " + remembers + " in the form " + form);
    }
}
