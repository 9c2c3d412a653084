package io.reactorraft.spring.boot.internal.form;

import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * A condition that matches if Reactor Raft is enabled. Reads {@code reactor-raft.enabled} as {@code RaftProperties}
 * does: {@code yes} is true, and a blank behind the value does not count. So the node and its encryption are always
 * switched together.
 */
public final class OnRaftEnabled extends SpringBootCondition {

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        boolean enabled = Form.isEnabled(context.getEnvironment());
        return new ConditionOutcome(enabled, "reactor-raft.enabled is " + enabled);
    }
}
