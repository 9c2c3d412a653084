package io.reactorraft.spring.boot.internal.host;

import java.util.Map;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.MapPropertySource;

/**
 * Lowers the default log levels of Chronicle Queue, which writes the node's files. At each start it would otherwise warn that
 * optional libraries are missing. The application's own {@code logging.level} properties take precedence.
 */
final class QuietLibraries implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
    private static final Map<String, Object> LEVELS =
            Map.of("logging.level.net.openhft", "warn", "logging.level.net.openhft.affinity", "error");

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        event.getEnvironment().getPropertySources().addLast(new MapPropertySource("reactorRaftLogLevels", LEVELS));
    }

    /** After the application's properties were read, and before the levels are set. */
    @Override
    public int getOrder() {
        return LoggingApplicationListener.DEFAULT_ORDER - 1;
    }
}
