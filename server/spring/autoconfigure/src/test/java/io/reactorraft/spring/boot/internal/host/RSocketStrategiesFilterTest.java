package io.reactorraft.spring.boot.internal.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import io.reactorraft.spring.boot.RaftAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.boot.autoconfigure.rsocket.RSocketStrategiesAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;

/** The client's application among the consumers starts in this situation. */
class RSocketStrategiesFilterTest {

    private static boolean[] keptWithout(String... packages) {
        RSocketStrategiesFilter filter = new RSocketStrategiesFilter();
        filter.setBeanClassLoader(new FilteredClassLoader(packages));
        String[] configurations = {
            RSocketStrategiesAutoConfiguration.class.getName(), RaftAutoConfiguration.class.getName()
        };
        return filter.match(configurations, mock(AutoConfigurationMetadata.class));
    }

    @Test
    void theFilterLeavesTheConfigurationOutOnlyWithJacksonAndWithoutSpringWeb() {
        assertThat(keptWithout("org.springframework.http")).containsExactly(false, true);
        assertThat(keptWithout("org.springframework.http", "com.fasterxml")).containsExactly(true, true);
        assertThat(keptWithout()).containsExactly(true, true);
    }
}
