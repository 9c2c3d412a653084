package io.reactorraft.spring.boot;

import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.ResolvableType;

/**
 * Gives the definition of the node the types of the state machine's commands and results. The method that makes the node
 * cannot say them, and without them an injection point with the wrong types would be served.
 */
final class NodeTypes implements BeanFactoryPostProcessor {
    static final String NODE = "raftNode";

    /** The package of our configurations, and of those for tests. A node of the application's own has its types already. */
    private static final String OURS = "io.reactorraft.spring.";

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        for (String name : beans.getBeanNamesForType(RaftNode.class, true, false)) {
            BeanDefinition node = beans.containsBeanDefinition(name) ? beans.getBeanDefinition(name) : null;
            if (node != null && String.valueOf(node.getFactoryBeanName()).startsWith(OURS)) {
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
