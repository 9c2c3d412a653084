package io.reactorraft.spring.boot.internal.lifecycle;

import io.reactorraft.Discovery;
import io.reactorraft.RaftHost;
import io.reactorraft.StateMachine;
import io.reactorraft.spi.LogStore;
import io.reactorraft.spi.RaftMetrics;
import io.reactorraft.spi.SnapshotStore;
import io.reactorraft.spi.Tracing;
import io.reactorraft.spi.Transport;
import io.reactorraft.spring.boot.RaftNodeBuilderCustomizer;
import io.reactorraft.spring.boot.internal.form.Runner;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/**
 * Destroys the application's beans before the node stops, except those that the node needs. Any bean may hold a lock until it is
 * destroyed: an executor waits for its tasks then, and a {@code @PreDestroy} method may take a lock. The state machine, in contrast, has to
 * outlast the node.
 *
 * <p>Spring destroys beans in the reverse of the order in which they became ready, and does not show that order. So this records it.
 */
public final class DestructionOrder implements BeanPostProcessor, PriorityOrdered {
    /** The node gets these from an {@code ObjectProvider}, for which Spring records no dependency. */
    private static final List<Class<?>> PARTS_OF_THE_NODE = List.of(
            StateMachine.class,
            Discovery.class,
            RaftNodeBuilderCustomizer.class,
            Transport.class,
            LogStore.class,
            SnapshotStore.class,
            RaftMetrics.class,
            Tracing.class);

    private final ConfigurableListableBeanFactory beans;
    private final Set<String> ready = Collections.synchronizedSet(new LinkedHashSet<>());

    public DestructionOrder(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (beans.containsBeanDefinition(name)) {
            ready.add(name);
        }
        return bean;
    }

    /** Only while the context destroys its beans. Returns when Spring has waited for all tasks that it waits for. */
    void destroyAllButTheNode() {
        Set<String> needed = neededByTheNode();
        List<String> names = new ArrayList<>(ready);
        Collections.reverse(names);
        for (String name : names) {
            if (needed.contains(name)) {
                endTasks(name);
            } else if (beans instanceof DefaultSingletonBeanRegistry singletons) {
                singletons.destroySingleton(name);
            }
        }
    }

    /** An executor that the state machine has injected runs the application's jobs, too. */
    private void endTasks(String name) {
        Object bean = beans.getSingleton(name);
        if (bean instanceof ExecutorConfigurationSupport pool) {
            pool.shutdown();
        } else if (bean instanceof SimpleAsyncTaskExecutor threads) {
            threads.close();
        }
    }

    private Set<String> neededByTheNode() {
        Set<String> needed = new HashSet<>();
        addBeansOf(Runner.class, needed);
        PARTS_OF_THE_NODE.forEach(type -> addBeansOf(type, needed));
        // A bean that injects the host builds state machines from the other beans that it injects.
        Stream.of(beans.getBeanNamesForType(RaftHost.class, false, false))
                .flatMap(host -> Stream.of(beans.getDependentBeans(host)))
                .flatMap(builder -> Stream.of(beans.getDependenciesForBean(builder)))
                .forEach(name -> addWithDependencies(name, needed));
        return needed;
    }

    private void addBeansOf(Class<?> type, Set<String> needed) {
        for (String name : beans.getBeanNamesForType(type, false, false)) {
            addWithDependencies(name, needed);
        }
    }

    private void addWithDependencies(String name, Set<String> needed) {
        if (needed.add(name)) {
            for (String dependency : beans.getDependenciesForBean(name)) {
                addWithDependencies(dependency, needed);
            }
        }
    }

    /** Among the first processors, so that it also sees the beans that other processors need. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }
}
