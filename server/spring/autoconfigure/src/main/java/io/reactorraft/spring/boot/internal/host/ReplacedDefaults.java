package io.reactorraft.spring.boot.internal.host;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.core.type.MethodMetadata;
import org.springframework.util.ClassUtils;

/**
 * Lets the application's beans replace the starter's beans of Reactor Raft's own types, also if their auto-configuration comes later.
 *
 * <p>These beans cannot be a {@link FallbackBean}, since later auto-configurations may depend on them with {@code @ConditionalOnBean}. So a
 * later bean that yields by itself is left out before the starter can know of it, and the log says how to get it.
 */
public final class ReplacedDefaults implements BeanDefinitionRegistryPostProcessor {
    private static final Logger LOG = LoggerFactory.getLogger(ReplacedDefaults.class);
    private static final Pattern OF_THE_STARTER =
            Pattern.compile("io\\.reactorraft\\.spring\\.(boot|test)\\.(\\w+AutoConfiguration|ApplicationBeans)\\b.*");

    /** By name, since an application may lack some of the libraries. */
    private static final List<String> TYPES = Stream.of(
                    "RaftNode",
                    "RaftConfig",
                    "client.RaftClient",
                    "coordination.Coordination",
                    "spi.RaftMetrics",
                    "spi.Tracing",
                    "spi.Transport",
                    "spring.JsonCodecs",
                    "spring.RaftLeadership")
            .map("io.reactorraft."::concat)
            .toList();

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        // Ahead-of-time processing has decided already, and its definitions do not tell where they come from.
        if (registry instanceof ConfigurableListableBeanFactory beans && !AotDetector.useGeneratedArtifacts()) {
            ClassLoader loader = ReplacedDefaults.class.getClassLoader();
            TYPES.stream()
                    .filter(type -> ClassUtils.isPresent(type, loader))
                    .forEach(type -> settle(ClassUtils.resolveClassName(type, loader), beans, registry));
        }
    }

    private static void settle(Class<?> type, ConfigurableListableBeanFactory beans, BeanDefinitionRegistry registry) {
        List<String> all = Stream.of(beans.getBeanNamesForType(type, true, false))
                .filter(name -> registry.containsBeanDefinition(name) && FallbackBean.isCandidate(name, beans))
                .toList();
        List<String> defaults = all.stream()
                .filter(name -> isDefault(registry.getBeanDefinition(name)))
                .toList();
        List<String> own = all.stream()
                .filter(name -> !isOfTheStarter(registry.getBeanDefinition(name)))
                .toList();
        if (own.isEmpty()) {
            defaults.forEach(name -> warnOfThoseLeftOutFor(name, beans));
            return;
        }
        // A primary bean serves anyway, and may wrap the default.
        if (own.stream().noneMatch(name -> registry.getBeanDefinition(name).isPrimary())) {
            defaults.forEach(registry::removeBeanDefinition);
        }
        LOG.info("The application's beans {} serve as {}", own, type.getSimpleName());
    }

    private static @Nullable MethodMetadata methodOfTheStarter(BeanDefinition bean) {
        MethodMetadata method =
                bean instanceof AnnotatedBeanDefinition annotated ? annotated.getFactoryMethodMetadata() : null;
        return method != null
                        && OF_THE_STARTER
                                .matcher(method.getDeclaringClassName())
                                .matches()
                ? method
                : null;
    }

    private static boolean isOfTheStarter(BeanDefinition bean) {
        return methodOfTheStarter(bean) != null || bean.getRole() != BeanDefinition.ROLE_APPLICATION;
    }

    private static boolean isDefault(BeanDefinition bean) {
        MethodMetadata method = methodOfTheStarter(bean);
        return method != null && method.isAnnotated(ConditionalOnMissingBean.class.getName());
    }

    private static void warnOfThoseLeftOutFor(String name, ConfigurableListableBeanFactory beans) {
        Pattern yielded = Pattern.compile("@ConditionalOnMissingBean.* found beans .* " + Pattern.quote(name) + "\\b");
        ConditionEvaluationReport.get(beans).getConditionAndOutcomesBySource().forEach((source, outcomes) -> {
            boolean hasYielded = StreamSupport.stream(outcomes.spliterator(), false)
                    .map(ConditionEvaluationReport.ConditionAndOutcome::getOutcome)
                    .filter(Predicate.not(ConditionOutcome::isMatch))
                    .anyMatch(outcome -> yielded.matcher(String.valueOf(outcome.getMessage()))
                            .find());
            if (hasYielded && !OF_THE_STARTER.matcher(source).matches()) {
                LOG.warn(
                        "{} is left out, and the starter's bean '{}' serves. To replace that bean, remove @ConditionalOnMissingBean, or let"
                                + " the auto-configuration come before the starter's, with @AutoConfigureOrder(-1)",
                        source,
                        name);
            }
        });
    }
}
