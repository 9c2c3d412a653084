package io.reactorraft.spring.boot.internal.form;

import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConfigurationCondition;

/** A condition that is asked once the application's own beans are defined, since a bean may choose the form. */
abstract class LateCondition extends SpringBootCondition implements ConfigurationCondition {
    @Override
    public ConfigurationPhase getConfigurationPhase() {
        return ConfigurationPhase.REGISTER_BEAN;
    }
}
