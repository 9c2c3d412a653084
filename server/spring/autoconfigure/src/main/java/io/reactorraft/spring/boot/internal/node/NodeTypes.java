package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import java.util.Set;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.ResolvableType;
import org.springframework.core.type.MethodMetadata;

/**
 * Gives the definition of the node the types of the state machine's commands and results. The method that makes the node
 * cannot say them, and without them an injection point with the wrong types would be served.
 */
public final class NodeTypes implements BeanFactoryPostProcessor {
    public static final String NODE = "raftNode";

    /** A node of the application's own has its types already. */
    private static final Set<String> OURS = Set.of(
            "io.reactorraft.spring.boot.RaftAutoConfiguration", "io.reactorraft.spring.test.TestRaftAutoConfiguration");

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        for (String name : beans.getBeanNamesForType(RaftNode.class, true, false)) {
            BeanDefinition node = beans.containsBeanDefinition(name) ? beans.getBeanDefinition(name) : null;
            MethodMetadata factory =
                    node instanceof AnnotatedBeanDefinition annotated ? annotated.getFactoryMethodMetadata() : null;
            if (node != null && factory != null && OURS.contains(factory.getDeclaringClassName())) {
                giveTypes(node, beans);
            }
        }
    }

    private static void giveTypes(BeanDefinition node, ConfigurableListableBeanFactory beans) {
        String[] machines = beans.getBeanNamesForType(StateMachine.class, true, false);
        if (node instanceof RootBeanDefinition definition && machines.length <= 1) {
            ResolvableType type = machines.length == 0
                    ? ResolvableType.forClassWithGenerics(RaftNode.class, Void.class, Void.class)
                    : nodeOf(stateMachine(beans, machines[0]));

            if (!type.hasUnresolvableGenerics()) {
                definition.setTargetType(type);
            }
        }
    }

    private static ResolvableType stateMachine(ConfigurableListableBeanFactory beans, String name) {
        if (beans.containsBeanDefinition(name)) {
            return beans.getMergedBeanDefinition(name).getResolvableType().as(StateMachine.class);
        }
        return ResolvableType.forClass(beans.getType(name, false)).as(StateMachine.class);
    }

    private static ResolvableType nodeOf(ResolvableType stateMachine) {
        return ResolvableType.forClassWithGenerics(
                RaftNode.class, stateMachine.getGeneric(0), stateMachine.getGeneric(1));
    }
}
