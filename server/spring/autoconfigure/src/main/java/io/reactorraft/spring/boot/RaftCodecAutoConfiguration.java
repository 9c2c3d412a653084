package io.reactorraft.spring.boot;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.reactorraft.spring.Jackson2Codecs;
import io.reactorraft.spring.Jackson3Codecs;
import io.reactorraft.spring.JsonCodecs;
import io.reactorraft.spring.boot.internal.host.Library;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.annotation.Order;
import tools.jackson.databind.json.JsonMapper;

/** Offers {@link JsonCodecs}. Jackson 3 is preferred where the application has both. */
@AutoConfiguration(
        before = RaftAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.autoconfigure.jackson.JacksonAutoConfiguration",
            "org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration",
            "org.springframework.boot.jackson2.autoconfigure.Jackson2AutoConfiguration"
        })
public class RaftCodecAutoConfiguration {

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(JsonMapper.class)
    @ConditionalOnBean(JsonMapper.class)
    @Order(1)
    static class Jackson3Configuration {

        @Bean
        @Lazy
        @ConditionalOnMissingBean
        JsonCodecs raftJsonCodecs(ObjectProvider<JsonMapper> application) {
            JsonMapper mapper = application.getIfUnique();
            return mapper == null ? new Jackson3Codecs() : Jackson3Codecs.withNamesOf(mapper);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ObjectMapper.class)
    @ConditionalOnBean(ObjectMapper.class)
    @Order(2)
    static class Jackson2Configuration {

        @Bean
        @Lazy
        @ConditionalOnMissingBean
        JsonCodecs raftJsonCodecs(ObjectProvider<ObjectMapper> application) {
            Library.JACKSON.require();
            ObjectMapper mapper = application.getIfUnique();
            return mapper == null ? new Jackson2Codecs() : Jackson2Codecs.withNamesOf(mapper);
        }
    }
}
