package io.reactorraft.spring.boot;

import io.reactorraft.spring.boot.internal.properties.RaftProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Configuration;

/** Public classes import this one, because Javadoc 17 crashes if their own annotation names an internal record with nested records. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(RaftProperties.class)
class PropertyBeans {}
