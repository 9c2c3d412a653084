package io.reactorraft.spring.boot;

import io.reactorraft.spring.boot.internal.form.Form;
import io.reactorraft.spring.boot.internal.form.OnCoordination;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Whether the group remembers jobs. A group with fixed members has to ask, since the coordination's part closes its way back. */
final class OnJobMemory extends SpringBootCondition implements ConfigurationCondition {

    @Override
    public ConfigurationPhase getConfigurationPhase() {
        return ConfigurationPhase.REGISTER_BEAN;
    }

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        Form form = Form.of(context.getEnvironment(), context.getBeanFactory());
        boolean remembers = Binder.get(context.getEnvironment())
                .bind(OnCoordination.MEMORY_PROPERTY, Boolean.class)
                .orElse(form != Form.FIXED);
        return new ConditionOutcome(
                remembers, OnCoordination.MEMORY_PROPERTY + " is " + remembers + " in the form " + form);
    }
}
