package io.reactorraft.spring.boot.internal.shedlock;

import io.reactorraft.spring.boot.internal.host.FallbackBean;
import java.lang.reflect.Executable;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockProvider;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.type.MethodMetadata;
import org.springframework.util.ClassUtils;

/**
 * Checks that the application has no {@link LockProvider}, or has a {@code @Primary} provider that
 * injects another provider. Beside any other provider the starter's would do harm: ShedLock fails each job if it
 * cannot choose between two providers.
 */
public final class OnlyWrappingLockProviders {

    private OnlyWrappingLockProviders() {}

    public static boolean areAllIn(ConfigurableListableBeanFactory beans) {
        return FallbackBean.namesOf(LockProvider.class, beans).stream()
                .allMatch(name -> beans.containsBeanDefinition(name)
                        && wraps(beans.getBeanDefinition(name), beans.getBeanClassLoader()));
    }

    private static boolean wraps(BeanDefinition provider, @Nullable ClassLoader loader) {
        return provider.isPrimary()
                && provider instanceof AnnotatedBeanDefinition annotated
                && makers(annotated, loader)
                        .flatMap(maker -> Stream.of(maker.getParameterTypes()))
                        .anyMatch(LockProvider.class::isAssignableFrom);
    }

    /** The {@code @Bean} method, or the constructors of a component. */
    private static Stream<? extends Executable> makers(AnnotatedBeanDefinition bean, @Nullable ClassLoader loader) {
        MethodMetadata factory = bean.getFactoryMethodMetadata();
        String name = factory == null ? bean.getMetadata().getClassName() : factory.getDeclaringClassName();
        Class<?> type = ClassUtils.resolveClassName(name, loader);
        return factory == null
                ? Stream.of(type.getDeclaredConstructors())
                : Stream.of(type.getDeclaredMethods())
                        .filter(method -> method.getName().equals(factory.getMethodName()));
    }
}
