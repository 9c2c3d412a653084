package io.reactorraft.spring.boot.internal.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import io.reactorraft.spring.boot.Boot;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.util.ClassUtils;

/** The client's application among the consumers starts in this situation. */
class RSocketStrategiesFilterTest {
    private static final String STRATEGIES =
            "org.springframework.boot.autoconfigure.rsocket.RSocketStrategiesAutoConfiguration";

    private static boolean[] keptWithout(String... packages) {
        RSocketStrategiesFilter filter = new RSocketStrategiesFilter();
        filter.setBeanClassLoader(new FilteredClassLoader(packages));
        String[] configurations = {STRATEGIES, RaftAutoConfiguration.class.getName()};
        return filter.match(configurations, mock(AutoConfigurationMetadata.class));
    }

    /** Spring Boot 4 has the configuration in a module that an application must ask for. */
    @Test
    void onlySpringBoot3BringsTheConfiguration() {
        assertThat(ClassUtils.isPresent(STRATEGIES, null)).isEqualTo(Boot.either(true, false));
    }

    @Test
    void theFilterLeavesTheConfigurationOutOnlyWithJacksonAndWithoutSpringWeb() {
        assertThat(keptWithout("org.springframework.http")).containsExactly(false, true);
        assertThat(keptWithout("org.springframework.http", "com.fasterxml")).containsExactly(true, true);
        assertThat(keptWithout()).containsExactly(true, true);
    }
}
