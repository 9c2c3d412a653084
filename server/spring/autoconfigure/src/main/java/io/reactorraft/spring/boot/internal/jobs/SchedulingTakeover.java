package io.reactorraft.spring.boot.internal.jobs;

import io.reactorraft.spring.boot.internal.leader.LeaderOnlyProcessor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.SchedulingConfiguration;

/** Puts {@link JobSchedulingProcessor} in the place of the processor that {@code @EnableScheduling} defines. */
public final class SchedulingTakeover implements BeanDefinitionRegistryPostProcessor {
    private static final Logger LOG = LoggerFactory.getLogger(SchedulingTakeover.class);

    /** The bean's name differs between the versions of Spring. */
    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        for (String name : registry.getBeanDefinitionNames()) {
            if (isSpringsOwn(registry.getBeanDefinition(name))) {
                RootBeanDefinition processor = new RootBeanDefinition(JobSchedulingProcessor.class);
                processor.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
                registry.removeBeanDefinition(name);
                registry.registerBeanDefinition(name, processor);
            }
        }
    }

    private static boolean isSpringsOwn(BeanDefinition definition) {
        return SchedulingConfiguration.class.getName().equals(definition.getFactoryBeanName());
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        for (String name : beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, true, false)) {
            if (beans.containsBean(LeaderOnlyProcessor.MEMORY)
                    && !beans.isTypeMatch(name, JobSchedulingProcessor.class)) {
                LOG.warn(
                        "The group remembers no job that the bean '{}' schedules, so a firing may be lost or run twice. Use"
                                + " @EnableScheduling instead of that bean, or set reactor-raft.jobs.memory=false",
                        name);
            }
        }
    }
}
