package io.reactorraft.spring.boot.internal.jobs;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.SchedulingConfiguration;

/**
 * Replaces the bean definition of the processor that {@code @EnableScheduling} defines with
 * {@link JobSchedulingProcessor}. Spring's own processor would give each leader-only method a local timer, and the
 * group would remember no firing. It also adds the {@link JobScheduler}.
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
                addScheduler(registry, (ListableBeanFactory) registry);
            }
        }
    }

    /** A scheduler of the application's own keeps the jobs. And if there is no scheduler at all, Spring would take ours for every task. */
    private static void addScheduler(BeanDefinitionRegistry registry, ListableBeanFactory beans) {
        List<String> schedulers = Stream.of(beans.getBeanNamesForType(TaskScheduler.class, true, false))
                .filter(name -> isDefaultCandidate(name, registry))
                .toList();
        if (!schedulers.isEmpty() && schedulers.stream().allMatch(name -> isOfSpring(name, registry))) {
            RootBeanDefinition scheduler = new RootBeanDefinition(JobScheduler.class);
            scheduler.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
            scheduler.setAutowireCandidate(false);

            registry.registerBeanDefinition(JobScheduler.BEAN, scheduler);
        }
    }

    private static boolean isDefaultCandidate(String name, BeanDefinitionRegistry registry) {
        return !(registry.containsBeanDefinition(name)
                        && registry.getBeanDefinition(name) instanceof AbstractBeanDefinition bean)
                || (bean.isAutowireCandidate() && bean.isDefaultCandidate());
    }

    private static boolean isOfSpring(String name, BeanDefinitionRegistry registry) {
        return registry.containsBeanDefinition(name)
                && registry.getBeanDefinition(name) instanceof AnnotatedBeanDefinition bean
                && bean.getFactoryMethodMetadata() != null
                && bean.getFactoryMethodMetadata().getDeclaringClassName().startsWith("org.springframework.");
    }

    private static boolean isSpringsOwn(BeanDefinition definition) {
        return SchedulingConfiguration.class.getName().equals(definition.getFactoryBeanName());
    }
}
