package io.reactorraft.spring.boot.internal.form;

import io.reactorraft.RaftHost;
import io.reactorraft.RaftNode;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ReflectionUtils;

/** A condition that matches if the application has one {@code RaftHost} bean, or prefers one of several. Makes no bean. */
public final class OnHostBean extends LateCondition {
    /** Stands for the places where the starter injects these beans. */
    private record Injected(RaftHost host, RaftNode<?, ?> node) {}

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        boolean hasHost = canInject("host", Objects.requireNonNull(context.getBeanFactory()));
        return new ConditionOutcome(
                hasHost, hasHost ? "the application has a RaftHost" : "no single RaftHost bean was found");
    }

    /** Whether the application has a host, and neither a bean nor fixed members give it a node of the whole application. */
    static boolean hasOnlyHost(ConfigurableListableBeanFactory beans, Environment environment) {
        return canInject("host", beans)
                && !canInject("node", beans)
                && Exclusions.OF_FIXED_MEMBERS.stream().noneMatch(property -> Exclusions.isSet(environment, property));
    }

    /** Spring takes the only candidate, the primary one, or the one with the name of the place. */
    private static boolean canInject(String place, ConfigurableListableBeanFactory beans) {
        Field field = Objects.requireNonNull(ReflectionUtils.findField(Injected.class, place));
        List<String> candidates = Stream.of(beans.getBeanNamesForType(field.getType(), true, false))
                .filter(name -> beans.isAutowireCandidate(name, new DependencyDescriptor(field, true)))
                .toList();
        return candidates.size() == 1
                || candidates.contains(place)
                || candidates.stream()
                        .filter(beans::containsBeanDefinition)
                        .anyMatch(name -> beans.getBeanDefinition(name).isPrimary());
    }
}
