package io.reactorraft.spring.boot.internal.node;

import io.reactorraft.RaftNode;
import io.reactorraft.spring.boot.internal.host.ReadinessEvents;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;

/**
 * Waits for the node between the start of the application and its readiness. The web server answers meanwhile, also while a long log
 * is read back. A node that cannot start fails the application here as in any other place.
 *
 * <p>If the application has a runner that uses the node, this waits for the group as well. At the first start of all members it is there
 * only with the last of them, and the runner would fail until then.
 */
public final class NodeReadiness
        implements ApplicationRunner, ApplicationListener<AvailabilityChangeEvent<?>>, Ordered {
    /** The name of the runner that waits for a host. It never uses the node, even if the host's bean injects the node. */
    public static final String OF_HOST = "raftHostLifecycle";

    private static final Logger LOG = LoggerFactory.getLogger(NodeReadiness.class);

    /** {@code SpringApplication} adds this bean to the contexts that it runs. It calls the runners of these contexts alone. */
    private static final String ARGUMENTS = "springApplicationArguments";

    private final NodeRunner runner;
    private final FirstDecisions decisions;
    private final ApplicationContext context;
    private final ConfigurableListableBeanFactory beans;

    public NodeReadiness(NodeRunner runner, FirstDecisions decisions, ConfigurableApplicationContext context) {
        this.runner = runner;
        this.decisions = decisions;
        this.context = context;
        this.beans = context.getBeanFactory();
    }

    /** Whether this waits in that context. In any other one the start of the context has to. */
    public static boolean waitsIn(ApplicationContext context) {
        return context.containsLocalBean(ARGUMENTS);
    }

    @Override
    public void run(ApplicationArguments arguments) {
        runner.awaitOpened();
        runner.awaitReadyToServe();
        Set<String> users = new HashSet<>();
        Stream.of(beans.getBeanNamesForType(RaftNode.class, true, false)).forEach(name -> addUsers(name, users));
        users.stream().filter(this::isRunner).findFirst().ifPresent(name -> {
            LOG.info(
                    "Waits for a leader of the group, because the runner '{}' uses the node. The application is not ready meanwhile",
                    name);
            runner.firstGroup().forRunners().block();
        });
        decisions.await();
    }

    /** Comes after the runners, and after the listeners of {@code ApplicationReadyEvent}. */
    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<?> event) {
        if (ReadinessEvents.isReady(event, context)) {
            runner.firstGroup().applicationIsReady();
        }
    }

    /** All beans that have the bean injected, directly or by way of others. */
    private void addUsers(String name, Set<String> users) {
        for (String user : beans.getDependentBeans(name)) {
            if (users.add(user)) {
                addUsers(user, users);
            }
        }
    }

    private boolean isRunner(String name) {
        return beans.containsSingleton(name)
                && !name.equals(OF_HOST)
                && !(beans.getSingleton(name) instanceof NodeReadiness)
                && (beans.isTypeMatch(name, ApplicationRunner.class)
                        || beans.isTypeMatch(name, CommandLineRunner.class));
    }

    /** Before the application's own runners, which may use the node. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }
}
