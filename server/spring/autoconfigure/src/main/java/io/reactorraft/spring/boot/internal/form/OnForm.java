package io.reactorraft.spring.boot.internal.form;

import java.util.Set;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Conditions on the {@link Form}. */
public abstract class OnForm extends LateCondition {
    private final Set<Form> wanted;

    private OnForm(Form... wanted) {
        this.wanted = Set.of(wanted);
    }

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        Form form = Form.of(context.getEnvironment(), context.getBeanFactory());
        return new ConditionOutcome(wanted.contains(form), "the application has the form " + form);
    }

    /** The instance is a member of its group. */
    public static final class Node extends OnForm {
        Node() {
            super(Form.FIXED, Form.DISCOVERY, Form.STANDALONE);
        }
    }

    /** The group has fixed members. */
    public static final class Fixed extends OnForm {
        Fixed() {
            super(Form.FIXED);
        }
    }

    /** The instance has a host, and no node of the whole application. */
    public static final class Host extends OnForm {
        Host() {
            super(Form.HOST);
        }
    }

    /** The instance is a client of servers. */
    public static final class Servers extends OnForm {
        Servers() {
            super(Form.SERVERS);
        }
    }
}
