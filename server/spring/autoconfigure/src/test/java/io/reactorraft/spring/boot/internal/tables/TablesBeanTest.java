package io.reactorraft.spring.boot.internal.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.coordination.table.Table;
import io.reactorraft.coordination.table.TableSettings;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.coordination.table.TablesStatus;
import io.reactorraft.coordination.table.Tx;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.OnEvent;
import io.reactorraft.spring.OnTimer;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftClientAutoConfiguration;
import io.reactorraft.spring.boot.RaftCoordinationAutoConfiguration;
import io.reactorraft.spring.boot.RaftDisabledAutoConfiguration;
import io.reactorraft.spring.boot.RaftJobsAutoConfiguration;
import io.reactorraft.spring.boot.Soon;
import io.reactorraft.spring.boot.internal.tables.Hall.Release;
import io.reactorraft.spring.boot.internal.tables.Hall.Released;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import kotlin.Unit;
import kotlin.coroutines.Continuation;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.unit.DataSize;
import reactor.core.publisher.Mono;

/** The {@link Tables} bean, its settings, and the methods for timers and events. */
@ExtendWith(OutputCaptureExtension.class)
class TablesBeanTest {
    private static final ApplicationContextRunner APPLICATION = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RaftAutoConfiguration.class,
                    RaftClientAutoConfiguration.class,
                    RaftCoordinationAutoConfiguration.class,
                    RaftJobsAutoConfiguration.class,
                    RaftDisabledAutoConfiguration.class));
    private static final ApplicationContextRunner STANDALONE =
            APPLICATION.withPropertyValues("reactor-raft.standalone=true");

    private static TablesStatus status(ApplicationContext context) {
        return context.getBean(Tables.class)
                .admin()
                .status()
                .blockOptional(Soon.LIMIT)
                .orElseThrow();
    }

    @Test
    void anApplicationWithoutTablesMakesNoneAndKeepsTheEarlierRules(CapturedOutput output) {
        STANDALONE.withPropertyValues("reactor-raft.tables.quota=1TB").run(context -> {
            RaftNode<?, ?> node = context.getBean(RaftNode.class);
            Soon.until(
                    "the part is there", () -> node.status().parts().getFirst().version() == 5);
            assertThat(context.getBeanFactory().containsSingleton("raftTables")).isFalse();
            assertThat(output).doesNotContain("tables");
        });
    }

    /** Counts the calls of the hall's methods. */
    record Proxies(List<String> calls) implements BeanPostProcessor {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (!(bean instanceof Hall)) {
                return bean;
            }
            ProxyFactory proxy = new ProxyFactory(bean);
            proxy.addAdvice((MethodInterceptor) call -> {
                calls.add(call.getMethod().getName());
                return call.proceed();
            });
            return proxy.getProxy();
        }
    }

    @ParameterizedTest
    @CsvSource({"reactor-raft.standalone=true", "reactor-raft.enabled=false"})
    void timersAndEventsReachALazyBeanThroughItsProxy(String mode) {
        List<String> calls = new CopyOnWriteArrayList<>();
        APPLICATION
                .withPropertyValues(mode)
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .withBean(Proxies.class, () -> new Proxies(calls))
                .withBean(Hall.class)
                .run(context -> {
                    assertThat(status(context).rows()).as("verified").containsOnlyKeys("seats");
                    Hall hall = context.getBean(Hall.class);
                    hall.reserve(-1, Duration.ZERO);
                    hall.reserve(7, Duration.ZERO);

                    Soon.until("the event", () -> hall.delivered().contains(new Released(7)));
                    assertThat(hall.seats().get(7).block(Soon.LIMIT)).isNull();
                    assertThat(calls).contains("release", "deliver");
                    Soon.until("a failure", () -> status(context).timers().failing() == 1);
                    assertThat(status(context).timers().troubles().getFirst().error())
                            .contains("Ann has no such seat")
                            .doesNotContain("Invocation", "Undeclared");
                });
    }

    /** Emits an event while it is made, and never finishes its delivery. */
    record Early(Tables tables, CompletableFuture<String> id, CompletableFuture<Boolean> cancelled, List<String> seen)
            implements DisposableBean {
        Early {
            tables.execute(tx -> tx.emit(new Released(1))).block(Soon.LIMIT);
        }

        @OnEvent
        Mono<Void> deliver(Released event, String eventId) {
            return Mono.<Void>never().doOnCancel(() -> cancelled.complete(true)).doOnRequest(n -> id.complete(eventId));
        }

        @Override
        public void destroy() {
            seen.add("cancelled: " + Mono.fromFuture(cancelled).block(Soon.LIMIT));
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class EarlyBeans {
        @Bean
        Early early(Tables tables) {
            return new Early(
                    tables, new CompletableFuture<>(), new CompletableFuture<>(), new CopyOnWriteArrayList<>());
        }
    }

    @Test
    void aBeanEmitsWhileItIsMadeAndItsDeliveryEndsBeforeItIsDestroyed() {
        STANDALONE.withUserConfiguration(EarlyBeans.class).run(context -> {
            Early early = context.getBean(Early.class);
            assertThat(early.id()).succeedsWithin(Soon.LIMIT).asString().isNotBlank();
            assertThat(status(context).quotaBytes()).isGreaterThanOrEqualTo(64L << 20);
            context.close();
            assertThat(early.seen()).containsExactly("cancelled: true");
        });
    }

    static class Handler<E> {
        private final List<E> events = new CopyOnWriteArrayList<>();

        @OnEvent
        void deliver(E event) {
            events.add(event);
        }
    }

    static class Texts extends Handler<String> {}

    @Configuration(proxyBeanMethods = false)
    static class OwnSettings {
        @Bean
        TableSettings settings() {
            return TableSettings.DEFAULTS.withQuotaBytes(12_345);
        }

        /** Only the bean itself shows its method. */
        @Bean
        Object texts() {
            return new Texts();
        }
    }

    @Test
    void aBeanReplacesTheSettings() {
        STANDALONE.withUserConfiguration(OwnSettings.class).run(context -> {
            Tables tables = context.getBean(Tables.class);
            Table<String, String> texts = tables.table("texts", String.class, String.class);
            tables.execute(tx -> {
                        tx.put(texts, "a", "plain");
                        tx.emit("sent");
                    })
                    .block(Soon.LIMIT);

            assertThat(status(context).quotaBytes()).isEqualTo(12_345);
            assertThat(tables.admin().export("texts", List.of()).blockLast(Soon.LIMIT))
                    .extracting(row -> row.value().remaining())
                    .isEqualTo("plain".length());
            Handler<String> handler = context.getBean(Texts.class);
            Soon.until("the event", () -> handler.events.contains("sent"));
        });
    }

    @ParameterizedTest
    @CsvSource({"quota=64, counts as bytes", "idempotency-window=60, counts as milliseconds"})
    void aNumberWithoutItsUnitIsExplained(String property, String message) {
        APPLICATION
                .withPropertyValues("reactor-raft.enabled=false", "reactor-raft.tables." + property)
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining(message));
    }

    @Test
    void aClientOfServersLearnsThatItHasNoTables() {
        APPLICATION
                .withPropertyValues("spring.application.name=hall", "reactor-raft.servers=127.0.0.1:" + FreePorts.one())
                .withBean(Hall.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("a client of servers has no tables"));
    }

    static class WithoutTx {
        @OnTimer
        void run(Release due) {}
    }

    static class ReactiveTimer {
        @OnTimer
        Mono<Void> run(Release due, Tx tx) {
            return Mono.empty();
        }
    }

    static class EventWithTx {
        @OnEvent
        void run(Released event, Tx tx) {}
    }

    static class WithFuture {
        @OnEvent
        CompletableFuture<Void> run(Released event) {
            return new CompletableFuture<>();
        }
    }

    @Async
    static class Asynchronous {
        @OnEvent
        void run(Released event) {}
    }

    @LeaderOnly
    static class Guarded {
        @OnEvent
        void run(Released event) {}
    }

    /** Spring knows a suspending function by the class's annotation and the last parameter. */
    @kotlin.Metadata
    static class Suspending {
        @OnEvent
        @Nullable
        Object run(Released event, Continuation<? super Unit> continuation) {
            return null;
        }
    }

    static class Twice {
        @OnTimer
        void one(Release due, Tx tx) {}

        @OnTimer
        void other(Release due, Tx tx) {}
    }

    record Envelope<T>(String traceId, T body) {}

    static class GenericEvent {
        @OnEvent
        void run(Envelope<Released> event) {}
    }

    static class InheritedGenericEvent extends Handler<Optional<Released>> {}

    static class GenericTimer {
        @OnTimer
        void run(Envelope<Release> due, Tx tx) {}
    }

    sealed interface Payment {}

    record Paid(String order) implements Payment {}

    record Bounded<T extends Payment>(T body) {}

    static class BoundedEvents extends Handler<Bounded<Paid>> {}

    static class TextEvents extends Handler<ArrayList<String>> {}

    @Test
    void aGenericEventWhoseContentComesBackArrivesWhole() {
        STANDALONE.withBean(BoundedEvents.class).withBean(TextEvents.class).run(context -> {
            context.getBean(Tables.class)
                    .execute(tx -> {
                        tx.emit(new Bounded<>(new Paid("o1")));
                        tx.emit(new ArrayList<>(List.of("text")));
                    })
                    .block(Soon.LIMIT);

            Handler<Bounded<Paid>> bounded = context.getBean(BoundedEvents.class);
            Handler<ArrayList<String>> texts = context.getBean(TextEvents.class);
            Soon.until("the last event", () -> texts.events.equals(List.of(List.of("text"))));
            assertThat(bounded.events).containsExactly(new Bounded<>(new Paid("o1")));
        });
    }

    @Test
    void theQuotaFollowsTheHeapsUnlessItIsSet() {
        APPLICATION
                .withPropertyValues("reactor-raft.enabled=false")
                .run(context -> assertThat(context.getBean(TableProperties.class)
                                .settings()
                                .quotaBytes())
                        .isEqualTo(TableSettings.QUOTA_BY_HEAPS));
        assertThat(new TableProperties(DataSize.ofMegabytes(3), Duration.ofHours(1))
                        .settings()
                        .quotaBytes())
                .isEqualTo(3L << 20);
    }

    static Stream<Arguments> unfitMethods() {
        return Stream.of(
                Arguments.of(WithoutTx.class, "must have the form 'void run(Payload payload, Tx tx)'"),
                Arguments.of(ReactiveTimer.class, "call tx.emit"),
                Arguments.of(EventWithTx.class, "'(Event event, String id)'"),
                Arguments.of(WithFuture.class, "Mono.fromFuture"),
                Arguments.of(Asynchronous.class, "remove @Async"),
                Arguments.of(Guarded.class, "remove @LeaderOnly"),
                Arguments.of(Suspending.class, "remove 'suspend'"),
                Arguments.of(GenericEvent.class, "without type parameters"),
                Arguments.of(InheritedGenericEvent.class, "wrap it in a record"),
                Arguments.of(GenericTimer.class, "without type parameters"),
                Arguments.of(Twice.class, "has a method already"),
                Arguments.of(Texts.class, "move it to a singleton"));
    }

    @ParameterizedTest
    @Tag("slow")
    @MethodSource("unfitMethods")
    void anUnfitMethodFailsTheStartWithTheCure(Class<?> bean, String cure) {
        RootBeanDefinition unfit = new RootBeanDefinition(bean);
        unfit.setLazyInit(true);
        unfit.setScope(bean == Texts.class ? "prototype" : "singleton");
        STANDALONE
                .withInitializer(context ->
                        ((BeanDefinitionRegistry) context.getBeanFactory()).registerBeanDefinition("unfit", unfit))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining(bean.getName())
                        .hasMessageContaining(cure));
    }
}
