package io.reactorraft.spring.boot.internal.aot;

import io.reactorraft.spring.boot.RaftDisabledAutoConfiguration;
import io.reactorraft.spring.boot.internal.form.Instance;
import io.reactorraft.spring.boot.internal.groups.HostRunner;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotContribution;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

/** Adds the {@link FrozenChoices} of the build to the code that Spring generates ahead of time. */
final class FrozenChoicesProcessor implements BeanFactoryInitializationAotProcessor {
    @Override
    public @Nullable BeanFactoryInitializationAotContribution processAheadOfTime(
            ConfigurableListableBeanFactory beans) {
        if (Stream.of(Instance.class, HostRunner.class, RaftDisabledAutoConfiguration.class)
                .allMatch(type -> beans.getBeanNamesForType(type, true, false).length == 0)) {
            return null; // a slice of a test, or the context of the management port
        }
        FrozenChoices built = FrozenChoices.of(beans);
        return (generation, code) -> code.addInitializer(code.getMethods()
                .add(
                        "addRaftChoices",
                        method -> method.addParameter(DefaultListableBeanFactory.class, "beans")
                                .addStatement(
                                        "beans.registerSingleton($S, new $T($L, $S, $L, $L))",
                                        "raftFrozenChoices",
                                        FrozenChoices.class,
                                        built.isEnabled,
                                        built.form.name(),
                                        built.remembersJobs,
                                        built.hasBundle))
                .toMethodReference());
    }
}
