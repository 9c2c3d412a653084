package io.reactorraft.spring.starter;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.spring.boot.internal.host.FallbackBean;
import io.reactorraft.spring.boot.internal.runs.Interruptions;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** The starter reads a private field by name, and would miss a rename in silence. */
class ReflectionOnSpringTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theStarterSeesWhetherAPoolWaitsForItsTasks(boolean waits) {
        ThreadPoolTaskScheduler pool = new ThreadPoolTaskScheduler();
        pool.setThreadNamePrefix(Thread.currentThread().getName());
        pool.setWaitForTasksToCompleteOnShutdown(waits);

        assertThat(Interruptions.of(Stream.of(pool), () -> true, () -> true).haveHitThisThread())
                .isEqualTo(!waits);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theStarterSeesWhetherABeanIsADefaultCandidate(boolean isDefault) {
        RootBeanDefinition definition = new RootBeanDefinition(Object.class);
        definition.setDefaultCandidate(isDefault);
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        beans.registerBeanDefinition("own", definition);

        assertThat(FallbackBean.isCandidate("own", beans)).isEqualTo(isDefault);
    }
}
