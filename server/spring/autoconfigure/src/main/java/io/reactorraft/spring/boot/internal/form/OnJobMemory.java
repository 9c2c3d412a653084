package io.reactorraft.spring.boot.internal.form;

import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** A condition that matches if the group remembers jobs. */
public final class OnJobMemory extends LateCondition {

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        boolean remembers = Form.remembersJobs(context.getEnvironment());
        return new ConditionOutcome(remembers, Form.MEMORY_PROPERTY + " is " + remembers);
    }
}
