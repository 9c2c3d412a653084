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

/**
 * Replaces the bean definition of the processor that {@code @EnableScheduling} defines with
 * {@link JobSchedulingProcessor}. Spring's own processor would give each leader-only method a local timer, and the
 * group would remember no firing.
 *
 * <p>A processor that the application has defined itself stays, and causes a warning. Spring calls this class once,
 * before it creates the application's beans.
 */
public final class SchedulingTakeover implements BeanDefinitionRegistryPostProcessor {
    private static final Logger LOG = LoggerFactory.getLogger(SchedulingTakeover.class);

    /**
     * Finds Spring's processor by its configuration class, since the bean's name differs between versions of Spring.
     */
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
