package io.reactorraft.spring.boot.internal.monitoring;

import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;

/**
 * The access to an actuator endpoint that the properties allow. Our endpoints are read-only by default, unlike most of
 * Spring Boot's, so that exposing all endpoints lets nobody change the group.
 *
 * @param id of the endpoint
 */
public record EndpointAccess(String id, Level level) {
    private static final Logger LOG = LoggerFactory.getLogger(EndpointAccess.class);
    private static final List<String> SECURITY_CHAINS = List.of(
            "org.springframework.security.web.SecurityFilterChain",
            "org.springframework.security.web.server.SecurityWebFilterChain");

    /** The values of Spring Boot, the strictest first. */
    public enum Level {
        NONE,
        READ_ONLY,
        UNRESTRICTED
    }

    public static EndpointAccess ofRaft(Environment environment) {
        return of("raft", environment);
    }

    public static EndpointAccess ofJobs(Environment environment) {
        return of("raftjobs", environment);
    }

    public static EndpointAccess ofTables(Environment environment) {
        return of("rafttables", environment);
    }

    private static EndpointAccess of(String id, Environment environment) {
        Binder properties = Binder.get(environment);
        Level ofAll = read(
                properties,
                "management.endpoints.access.default",
                "management.endpoints.enabled-by-default",
                Level.READ_ONLY);
        Level own = read(
                properties, "management.endpoint." + id + ".access", "management.endpoint." + id + ".enabled", ofAll);
        Level most = properties
                .bind("management.endpoints.access.max-permitted", Level.class)
                .orElse(Level.UNRESTRICTED);
        return new EndpointAccess(id, own.compareTo(most) < 0 ? own : most);
    }

    private static Level read(Binder properties, String access, String enabled, Level otherwise) {
        return properties
                .bind(access, Level.class)
                .orElseGet(() -> properties
                        .bind(enabled, Boolean.class)
                        .map(isOn -> isOn ? Level.UNRESTRICTED : Level.NONE)
                        .orElse(otherwise));
    }

    public boolean allowsWrites() {
        return level == Level.UNRESTRICTED;
    }

    /** The answer to a write that is not allowed. Its status is that of Spring Boot for an operation that it hides. */
    public WebEndpointResponse<Map<String, Object>> refusal() {
        return EndpointAnswers.refusal(
                WebEndpointResponse.STATUS_NOT_FOUND,
                "the endpoint is read-only: set management.endpoint." + id + ".access=unrestricted");
    }

    /** For an endpoint that is exposed. {@code writes} says what its callers can do. */
    public void warnIfOpen(ApplicationContext context, String writes) {
        if (allowsWrites() && SECURITY_CHAINS.stream().noneMatch(type -> hasBean(context, type))) {
            LOG.warn(
                    "/actuator/{} is exposed without Spring Security, so everybody who reaches its port can {}. Set management.endpoint.{}.access=read-only, or let only operators reach it",
                    id,
                    writes,
                    id);
        }
    }

    private static boolean hasBean(ApplicationContext context, String type) {
        ClassLoader classes = context.getClassLoader();
        return ClassUtils.isPresent(type, classes)
                && context.getBeanNamesForType(ClassUtils.resolveClassName(type, classes), true, false).length > 0;
    }

    /** A condition that matches if callers have any access to {@code /actuator/raft}. */
    public static final class ToRaft implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return ofRaft(context.getEnvironment()).level != Level.NONE;
        }
    }

    /** A condition that matches if callers have any access to {@code /actuator/raftjobs}. */
    public static final class ToJobs implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return ofJobs(context.getEnvironment()).level != Level.NONE;
        }
    }

    /** A condition that matches if callers have any access to {@code /actuator/rafttables}. */
    public static final class ToTables implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return ofTables(context.getEnvironment()).level != Level.NONE;
        }
    }
}
