package io.reactorraft.spring.boot;

import io.reactorraft.spring.boot.internal.web.GuardedHandlers;
import io.reactorraft.spring.boot.internal.web.ProblemAdvice;
import io.reactorraft.spring.boot.internal.web.ProblemProperties;
import io.reactorraft.spring.boot.internal.web.RefusalAdvice;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/** The beans for handlers of WebFlux and MVC. With them, a {@code @LeaderOnly} handler answers 503 on an instance that does not lead. */
@ConditionalOnClass(name = "org.springframework.web.method.HandlerMethod")
@EnableConfigurationProperties(ProblemProperties.class)
@Import(EventBeans.class)
class WebBeans {
    @Bean
    static GuardedHandlers raftGuardedHandlers(ConfigurableListableBeanFactory beans) {
        return new GuardedHandlers(beans);
    }

    @Bean
    static BeanDefinitionRegistryPostProcessor raftRefusalAdviceIfNeeded() {
        return RefusalAdvice.definedIfNeeded();
    }

    @Bean
    static BeanDefinitionRegistryPostProcessor raftProblemAdviceIfWanted(Environment environment) {
        return ProblemAdvice.definedIfWanted(environment);
    }
}
