package io.reactorraft.spring.boot.jobs;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.reactorraft.Discovery;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.CoordinationAdmin;
import io.reactorraft.coordination.JobStatus;
import io.reactorraft.coordination.internal.placement.JobList;
import io.reactorraft.spring.RaftLeadership;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftCoordinationAutoConfiguration;
import io.reactorraft.spring.boot.RaftDisabledAutoConfiguration;
import io.reactorraft.spring.boot.RaftJobsActuatorAutoConfiguration;
import io.reactorraft.spring.boot.RaftJobsAutoConfiguration;
import io.reactorraft.spring.boot.RaftNodeBuilderCustomizer;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.testkit.internal.memory.InMemoryNetwork;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.util.StringUtils;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The applications of one test, and the warnings of the product. */
final class Pods implements AfterEachCallback {
    static final String ALONE = "reactor-raft.standalone=true";

    private final InMemoryNetwork network = new InMemoryNetwork(Schedulers.parallel(), 1);
    private final Set<String> listed = ConcurrentHashMap.newKeySet();
    private final List<Pod> started = new CopyOnWriteArrayList<>();
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Logger log = (Logger) LoggerFactory.getLogger("io.reactorraft");
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel().isGreaterOrEqual(Level.WARN)) {
                warnings.add(event.getFormattedMessage());
            }
        }
    };

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        RaftAutoConfiguration.class,
        RaftCoordinationAutoConfiguration.class,
        RaftJobsAutoConfiguration.class,
        RaftJobsActuatorAutoConfiguration.class,
        RaftDisabledAutoConfiguration.class,
        PropertyPlaceholderAutoConfiguration.class,
        LifecycleAutoConfiguration.class,
        TaskSchedulingAutoConfiguration.class
    })
    static class Application {
        @ConditionalOnProperty(name = "scheduling", matchIfMissing = true)
        @Configuration(proxyBeanMethods = false)
        @EnableScheduling
        static class Scheduling {}
    }

    record Pod(ConfigurableApplicationContext context) {
        <B> B bean(Class<B> type) {
            return context.getBean(type);
        }

        boolean leads() {
            return bean(RaftLeadership.class).isLeader();
        }

        CoordinationAdmin admin() {
            return bean(Coordination.class).admin();
        }

        Map<String, JobStatus> jobs() {
            return JobList.of(admin()).blockOptional(Soon.LIMIT).orElseThrow().byId();
        }

        JobStatus job(String id, Predicate<JobStatus> reached) {
            return Objects.requireNonNull(Awaitility.await(id)
                    .atMost(Soon.LIMIT)
                    .ignoreExceptions()
                    .until(() -> jobs().get(id), job -> job != null && reached.test(job)));
        }
    }

    /** Starts a member of a group with discovery. Each part is a property or a bean. */
    Pod start(Object... parts) {
        String address = network.freeAddress();
        listed.add(address);
        SpringApplicationBuilder builder = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "spring.main.banner-mode=off",
                        "reactor-raft.address=" + address,
                        "reactor-raft.discovery.state-may-be-lost=true",
                        "reactor-raft.discovery.settle=1s")
                .initializers((GenericApplicationContext made) -> {
                    appender.start();
                    log.addAppender(appender); // Spring Boot has just reset the logging
                    started.add(new Pod(made));
                    made.registerBean(SimpleMeterRegistry.class);
                    made.registerBean(Discovery.class, () -> () -> Mono.fromSupplier(() -> Set.copyOf(listed)));
                    if (!List.of(parts).contains(ALONE)) {
                        made.registerBean(
                                RaftNodeBuilderCustomizer.class, () -> node -> node.transports(network::transport));
                    }
                });
        for (Object part : parts) {
            if (part instanceof String property) {
                builder.properties(property);
            } else {
                builder.initializers((GenericApplicationContext made) -> register(made, part.getClass(), part));
            }
        }
        Pod pod = new Pod(builder.run());
        await("a leader", () -> pod.bean(RaftLeadership.class).current().leaderId() != null);
        return pod;
    }

    private static <B> void register(GenericApplicationContext context, Class<B> type, Object bean) {
        context.registerBean(
                StringUtils.uncapitalize(type.isAnonymousClass() ? type.getName() : type.getSimpleName()),
                type,
                () -> type.cast(bean));
    }

    List<String> warnings() {
        return warnings;
    }

    static void await(String what, Callable<Boolean> reached) {
        Awaitility.await(what).atMost(Soon.LIMIT).until(reached);
    }

    @Override
    public void afterEach(ExtensionContext test) {
        started.parallelStream().forEach(pod -> pod.context.close());
        log.detachAppender(appender);
    }
}
