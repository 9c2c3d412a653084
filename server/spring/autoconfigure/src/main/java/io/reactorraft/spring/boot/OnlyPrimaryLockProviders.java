package io.reactorraft.spring.boot;

import java.util.Objects;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** The application has no {@link LockProvider}, or a {@code @Primary} one. ShedLock takes that one, which may wrap the starter's. */
final class OnlyPrimaryLockProviders implements ConfigurationCondition {

    @Override
    public ConfigurationPhase getConfigurationPhase() {
        return ConfigurationPhase.REGISTER_BEAN;
    }

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        ConfigurableListableBeanFactory beans = Objects.requireNonNull(context.getBeanFactory());
        for (String name :
                BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, LockProvider.class, true, false)) {
            if (!beans.containsBeanDefinition(name)
                    || !beans.getBeanDefinition(name).isPrimary()) {
                return false;
            }
        }
        return true;
    }
}
