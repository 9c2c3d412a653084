package io.reactorraft.spring.boot.internal.host;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanClassLoaderAware;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.util.ClassUtils;

/**
 * The starters bring RSocket, which switches the RSocket configurations of Spring Boot 3 on if the application has Spring Messaging. With
 * Jackson and without Spring Web, their strategies fail the start. This leaves the configurations out in exactly that case.
 */
final class RSocketStrategiesFilter implements AutoConfigurationImportFilter, BeanClassLoaderAware {
    /** The other configurations of this package need the strategies. */
    private static final String PACKAGE = "org.springframework.boot.autoconfigure.rsocket.";

    private @Nullable ClassLoader application;

    @Override
    public void setBeanClassLoader(ClassLoader application) {
        this.application = application;
    }

    @Override
    public boolean[] match(@Nullable String[] configurations, AutoConfigurationMetadata metadata) {
        boolean[] kept = new boolean[configurations.length];
        for (int i = 0; i < kept.length; i++) {
            kept[i] = !String.valueOf(configurations[i]).startsWith(PACKAGE) || !wouldFail();
        }
        return kept;
    }

    private boolean wouldFail() {
        return !ClassUtils.isPresent("org.springframework.http.MediaType", application)
                && ClassUtils.isPresent("com.fasterxml.jackson.databind.ObjectMapper", application);
    }
}
