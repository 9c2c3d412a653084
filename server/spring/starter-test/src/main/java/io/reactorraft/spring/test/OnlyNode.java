package io.reactorraft.spring.test;

import io.reactorraft.RaftNode;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;

/**
 * Removes the definitions of all Raft nodes but one, so that an application with a node of its own can be tested, too. The one that stays is
 * also found by the name of the starter's node.
 */
final class OnlyNode implements BeanDefinitionRegistryPostProcessor {
    private final String name;

    OnlyNode(String name) {
        this.name = name;
    }

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        if (registry instanceof ConfigurableListableBeanFactory beans) {
            for (String each : beans.getBeanNamesForType(RaftNode.class, true, false)) {
                if (!each.equals(name) && registry.containsBeanDefinition(each)) {
                    registry.removeBeanDefinition(each);
                }
            }
            registry.registerAlias(name, "raftNode");
        }
    }
}
