package io.reactorraft.spring.boot.internal.jobs;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.SchedulingConfiguration;
import org.springframework.scheduling.config.TaskManagementConfigUtils;

/** Puts {@link JobSchedulingProcessor} in the place of the processor that {@code @EnableScheduling} defines. */
public final class SchedulingTakeover implements BeanDefinitionRegistryPostProcessor {
    private static final Logger LOG = LoggerFactory.getLogger(SchedulingTakeover.class);
    private static final String NAME = TaskManagementConfigUtils.SCHEDULED_ANNOTATION_PROCESSOR_BEAN_NAME;

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        if (registry.containsBeanDefinition(NAME) && isSpringsOwn(registry.getBeanDefinition(NAME))) {
            RootBeanDefinition processor = new RootBeanDefinition(JobSchedulingProcessor.class);
            processor.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
            registry.removeBeanDefinition(NAME);
            registry.registerBeanDefinition(NAME, processor);
        }
    }

    private static boolean isSpringsOwn(BeanDefinition definition) {
        return SchedulingConfiguration.class.getName().equals(definition.getFactoryBeanName())
                || ScheduledAnnotationBeanPostProcessor.class.getName().equals(definition.getBeanClassName());
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        for (String name : beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, true, false)) {
            if (!beans.isTypeMatch(name, JobSchedulingProcessor.class)) {
                LOG.warn(
                        "The group remembers no job that the bean '{}' schedules, so a firing may be lost or run twice. Use"
                                + " @EnableScheduling instead of that bean, or set reactor-raft.jobs.memory=false",
                        name);
            }
        }
    }
}
