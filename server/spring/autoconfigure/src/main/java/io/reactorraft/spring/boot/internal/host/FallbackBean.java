package io.reactorraft.spring.boot.internal.host;

import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;

/**
 * Defines a bean for another library, once all configurations are read and none of them has such a bean. An auto-configuration cannot wait
 * that long: a later one with {@code @ConditionalOnMissingBean} would lose to it, and old and new locks do not exclude each other.
 * Spring's {@code @Fallback} does not help, since that condition also sees such a bean.
 *
 * @param name of the bean
 * @param offered the class of the bean, whose constructor is autowired
 * @param type what the library looks for
 * @param isWanted whether the application's beans leave room for this bean
 */
public record FallbackBean(
        String name, Class<?> offered, Class<?> type, Predicate<ConfigurableListableBeanFactory> isWanted)
        implements BeanDefinitionRegistryPostProcessor {
    private static final Logger LOG = LoggerFactory.getLogger(FallbackBean.class);

    /** The names of the beans of this type, also in parent contexts. Makes no bean. */
    public static List<String> namesOf(Class<?> type, ListableBeanFactory beans) {
        return List.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type, true, false));
    }

    /** False for a bean that only an injection point with its qualifier gets. Such a bean stands beside a default, as in Spring Boot. */
    public static boolean isCandidate(String name, ConfigurableListableBeanFactory beans) {
        if (!beans.containsBeanDefinition(name)) {
            return true;
        }
        BeanDefinition definition = beans.getBeanDefinition(name);
        return definition.isAutowireCandidate()
                && !(definition instanceof AbstractBeanDefinition known && !known.isDefaultCandidate());
    }

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        if (!registry.containsBeanDefinition(name)
                && registry instanceof ConfigurableListableBeanFactory beans
                && isWanted.test(beans)) {
            RootBeanDefinition definition = new RootBeanDefinition(offered);
            definition.setAutowireMode(AbstractBeanDefinition.AUTOWIRE_CONSTRUCTOR);
            registry.registerBeanDefinition(name, definition);
        }
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        List<String> names = namesOf(type, beans);
        if (names.contains(name)) {
            LOG.info("The starter's bean '{}' serves as {}", name, type.getSimpleName());
        } else {
            LOG.info("The application's beans {} serve as {}, and the starter adds none", names, type.getSimpleName());
        }
    }
}
