package io.reactorraft.spring.boot.internal.host;

import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;

/**
 * Fails the start if a removed property still asks for the starter's lock bean. Spring ignores unknown properties, so the application
 * would otherwise get another lock bean, and an old and a new instance could hold the same lock.
 *
 * @param type the simple name of the lock bean's type
 */
public record RemovedLockProperty(String name, String type) implements BeanFactoryPostProcessor {

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        Environment environment =
                beans.getBean(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, Environment.class);
        if (!Binder.get(environment).bind(name, String.class).orElse("false").equalsIgnoreCase("false")) {
            throw InvalidRaftPropertyException.of(
                    name,
                    "this property was removed. Without it, a " + type
                            + " of another auto-configuration replaces the starter's,"
                            + " and an old and a new instance could hold the same lock",
                    "Exclude each other auto-configuration that defines a " + type
                            + " (spring.autoconfigure.exclude), and remove the property. The log then says that the starter's bean serves as "
                            + type + ".");
        }
    }
}
