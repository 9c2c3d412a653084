package io.reactorraft.spring.boot.internal.jobs;

import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.scheduling.annotation.SchedulingConfiguration;

/**
 * Replaces the bean definition of the processor that {@code @EnableScheduling} defines with
 * {@link JobSchedulingProcessor}. Spring's own processor would give each leader-only method a local timer, and the
 * group would remember no firing.
 *
 * <p>A processor that the application has defined itself stays, and {@link RecordableJobs} refuses its jobs. Spring calls this class once,
 * before it creates the application's beans.
 */
public final class SchedulingTakeover implements BeanDefinitionRegistryPostProcessor {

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
}
