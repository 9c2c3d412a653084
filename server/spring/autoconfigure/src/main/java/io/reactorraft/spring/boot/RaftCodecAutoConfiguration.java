package io.reactorraft.spring.boot;

import io.reactorraft.spring.Jackson3Codecs;
import io.reactorraft.spring.JsonCodecs;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import tools.jackson.databind.json.JsonMapper;

/** Offers {@link JsonCodecs}. */
@AutoConfiguration(
        before = RaftAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration",
            "org.springframework.boot.jackson2.autoconfigure.Jackson2AutoConfiguration"
        })
public class RaftCodecAutoConfiguration {

    /** Fails only if the application asks for the codecs. They would have had the property names of its Jackson 2 mapper. */
    @Bean
    @Lazy
    @ConditionalOnBean(type = "com.fasterxml.jackson.databind.ObjectMapper")
    @ConditionalOnMissingBean
    JsonCodecs raftJsonCodecsWithoutJackson3() {
        throw new IllegalStateException(
                "JsonCodecs needs Jackson 3, and the application has only a mapper of Jackson 2."
                        + " Add spring-boot-starter-jackson. If your mapper has a property naming strategy, set the same one in"
                        + " spring.jackson.property-naming-strategy.");
    }

    /** Spring registers the beans of a nested class first. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(JsonMapper.class)
    @ConditionalOnBean(JsonMapper.class)
    static class Jackson3Configuration {

        @Bean
        @Lazy
        @ConditionalOnMissingBean
        JsonCodecs raftJsonCodecs(ObjectProvider<JsonMapper> application) {
            JsonMapper mapper = application.getIfUnique();
            return mapper == null ? new Jackson3Codecs() : Jackson3Codecs.withNamesOf(mapper);
        }
    }
}
