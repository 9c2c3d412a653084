package io.reactorraft.spring.boot.internal.aot;

import io.reactorraft.spring.boot.InvalidRaftPropertyException;
import io.reactorraft.spring.boot.internal.form.BundleManagers;
import io.reactorraft.spring.boot.internal.form.Form;
import io.reactorraft.spring.boot.internal.leader.LeaderOnlyProcessor;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;

/**
 * Records the property values that selected beans during ahead-of-time (AOT) processing. Those beans cannot change
 * later, so startup fails if the current properties require different beans. Public only for generated code.
 */
public final class FrozenChoices implements BeanFactoryPostProcessor {
    final boolean isEnabled;
    final Form form;
    final boolean remembersJobs;
    final boolean hasBundle;

    /** Records the choices, where {@code form} is the name of the deployment mode. */
    public FrozenChoices(boolean isEnabled, String form, boolean remembersJobs, boolean hasBundle) {

        this.isEnabled = isEnabled;
        this.form = Form.valueOf(form);
        this.remembersJobs = remembersJobs;
        this.hasBundle = hasBundle;
    }

    /** What the properties choose now. */
    static FrozenChoices of(ConfigurableListableBeanFactory beans) {
        Environment environment = environmentOf(beans);
        Form form = Form.of(environment, beans);
        boolean hasBundle =
                !environment.getProperty(BundleManagers.BUNDLE, "false").equalsIgnoreCase("false");

        return new FrozenChoices(Form.isEnabled(environment), form.name(), Form.remembersJobs(environment), hasBundle);
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        FrozenChoices now = of(beans);
        if (now.isEnabled != isEnabled) {
            throw refusal("reactor-raft.enabled", isEnabled ? "with Reactor Raft" : "without Reactor Raft");
        }
        if (!isEnabled) {
            return;
        }
        if (now.form != form && !(now.form.hasNode() && form.hasNode() && now.form != Form.FIXED)) {
            throw refusal(propertyOf(now.form, beans), "for another form of the group");
        }
        if (form == Form.HOST) {
            return;
        }
        if (now.form == Form.FIXED && now.hasBundle != hasBundle) {
            throw refusal(BundleManagers.BUNDLE, hasBundle ? "with TLS" : "without TLS");
        }

        if (now.remembersJobs != remembersJobs) {
            beans.addBeanPostProcessor(new NoJobs(refusal(
                    Form.MEMORY_PROPERTY,
                    remembersJobs
                            ? "with the memory of jobs"
                            : "without the memory of jobs, so a firing could be lost or run twice")));
        }
    }

    private static Environment environmentOf(ConfigurableListableBeanFactory beans) {
        return beans.getBean(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, Environment.class);
    }

    private static String propertyOf(Form form, ConfigurableListableBeanFactory beans) {
        return switch (form) {
            case FIXED, HOST -> "reactor-raft.members";
            case DISCOVERY -> Form.hasDatabase(environmentOf(beans)) ? Form.DATABASE_PROPERTY : Form.DISCOVERY_PROPERTY;
            case STANDALONE -> Form.STANDALONE_PROPERTY;
            case SERVERS -> Form.SERVERS_PROPERTY;
        };
    }

    private static InvalidRaftPropertyException refusal(String property, String built) {
        return InvalidRaftPropertyException.of(
                property,
                "ahead-of-time processing has built this application " + built,
                "Give the build (process-aot) the same choice of " + property
                        + " as the start, for instance in application.properties. Names and addresses may differ. Or start without -Dspring.aot.enabled=true.");
    }

    /** An application without jobs does not need their memory. */
    private record NoJobs(RuntimeException refusal) implements BeanPostProcessor {
        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
            if (LeaderOnlyProcessor.hasJobs(bean.getClass())) {
                throw refusal;
            }
            return bean;
        }
    }
}
