package io.reactorraft.spring.boot.internal.form;

import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * A condition that matches if the application has locks, leaderships and the shared map. The starter always brings
 * their library. But their part prevents the rollback of a group with fixed members, so such a group has to ask for the
 * part.
 */
public final class OnCoordination extends LateCondition {

    /** In {@code reactor-raft-coordination-marker}, which the library brings and the starters exclude. */
    public static final String MARKER = "META-INF/reactor-raft/coordination-declared";

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        Form form = Form.of(context.getEnvironment(), context.getBeanFactory());
        if (form != Form.FIXED) {
            return ConditionOutcome.match("the form " + form + " always has the coordination");
        }
        if (form.remembersJobs(context.getEnvironment())) {
            return ConditionOutcome.match(Form.MEMORY_PROPERTY + " is true");
        }
        ClassLoader application = context.getClassLoader();
        return application != null && application.getResource(MARKER) != null
                ? ConditionOutcome.match("the application depends on reactor-raft-coordination")
                : ConditionOutcome.noMatch("the group has fixed members, " + Form.MEMORY_PROPERTY
                        + " is not true, and the application does not depend on reactor-raft-coordination");
    }
}
