package io.reactorraft.spring.boot.internal.leader;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.util.StringValueResolver;

/**
 * Resolves placeholders and expressions in the names of {@link io.reactorraft.spring.LeaderOnly}, as Spring does for
 * {@code @Scheduled}. {@link LeaderGuards} asks at each call, but the first result is kept, so that a method keeps its
 * leadership if a property changes later. Thread-safe.
 */
final class LeadershipNames {
    private final StringValueResolver resolver;
    private final Map<String, String> resolved = new ConcurrentHashMap<>();

    LeadershipNames(StringValueResolver resolver) {
        this.resolver = resolver;
    }

    /**
     * Returns the name of the leadership for the text in an annotation. The empty name means the group's leadership.
     */
    String of(String text) {
        String known = resolved.get(text);
        if (known != null) {
            return known;
        }
        String name = resolve(text); // outside of the map's lock, since an expression may make beans
        String first = resolved.putIfAbsent(text, name);
        return first == null ? name : first;
    }

    private String resolve(String text) {
        if (!text.contains("${") && !text.contains("#{")) {
            return text;
        }
        String name = resolver.resolveStringValue(text);
        if (name == null) {
            throw new IllegalArgumentException("the name resolves to null");
        }
        if (name.contains("${")) { // a context without Spring Boot's configurer leaves an unknown placeholder as it is
            throw new IllegalArgumentException("a placeholder in '" + name + "' has no value");
        }
        return name.strip(); // a properties file keeps the spaces at the end of a line
    }
}
