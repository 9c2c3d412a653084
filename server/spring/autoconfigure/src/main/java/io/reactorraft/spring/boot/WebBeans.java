package io.reactorraft.spring.boot;

import io.reactorraft.spring.boot.internal.web.GuardedHandlers;
import io.reactorraft.spring.boot.internal.web.RefusalAdvice;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/** The beans with which a {@code @LeaderOnly} handler of WebFlux or MVC answers 503 on an instance that does not lead. */
@ConditionalOnClass(name = "org.springframework.web.method.HandlerMethod")
class WebBeans {
    @Bean
    static GuardedHandlers raftGuardedHandlers(ConfigurableListableBeanFactory beans) {
        return new GuardedHandlers(beans);
    }

    @Bean
    static BeanDefinitionRegistryPostProcessor raftRefusalAdviceIfNeeded() {
        return RefusalAdvice.definedIfNeeded();
    }
}
