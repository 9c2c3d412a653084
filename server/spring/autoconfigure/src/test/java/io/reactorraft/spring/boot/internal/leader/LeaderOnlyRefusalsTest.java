package io.reactorraft.spring.boot.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Single;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.SettableLeadership;
import jakarta.annotation.PostConstruct;
import java.util.Set;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Mockito;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.core.Ordered;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import reactor.core.publisher.ConnectableFlux;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Whatever keeps {@link LeaderOnly} from guarding a method ends the start. */
class LeaderOnlyRefusalsTest {
    private final SettableLeadership leadership = new SettableLeadership();
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withBean(LeaderOnlyProcessor.class)
            .withBean(SettableLeadership.class, () -> leadership);

    static class Work {
        private static final AtomicInteger RUNS = new AtomicInteger();

        @LeaderOnly
        void run() {
            RUNS.incrementAndGet();
        }
    }

    static final class Closed {
        @LeaderOnly
        void run() {}
    }

    static class FinalMethod {
        @LeaderOnly
        final void run() {}
    }

    @LeaderOnly
    static class FinalInMarkedClass {
        @Scheduled(fixedDelay = 1000)
        final void run() {}
    }

    @LeaderOnly
    static class NumberInMarkedClass {
        public int run() {
            return 1;
        }
    }

    static class Initial {
        @LeaderOnly
        @PostConstruct
        void run() {}
    }

    static class Unfitting {
        @LeaderOnly
        ConnectableFlux<Integer> run() {
            return Flux.just(1).publish();
        }
    }

    static class NeverEmpty {
        @LeaderOnly
        Single<Integer> run() {
            return Single.just(1);
        }
    }

    static class CallsItself {
        @Scheduled(fixedDelay = 1000)
        void tick() {
            run();
        }

        @LeaderOnly
        void run() {}
    }

    @Configuration
    static class Factory {
        @Bean
        @LeaderOnly
        Work work() {
            return new Work();
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                Closed.class,
                FinalMethod.class,
                FinalInMarkedClass.class,
                NumberInMarkedClass.class,
                Initial.class,
                Unfitting.class,
                NeverEmpty.class,
                Factory.class
            })
    void aMethodThatNoProxyGuardsIsRefused(Class<?> type) {
        runner.withUserConfiguration(type)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("@LeaderOnly"));
    }

    @Lazy
    static class LaterFinal extends FinalMethod {}

    @Scope("prototype")
    static class EachFinal extends FinalMethod {}

    @ParameterizedTest
    @ValueSource(classes = {LaterFinal.class, EachFinal.class})
    void aFinalMethodOfALazyOrPrototypeBeanIsRefusedAtTheStart(Class<?> type) {
        runner.withUserConfiguration(type)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("@LeaderOnly"));
    }

    /** A post-processor that needs a bean has it made before there are proxies. */
    static class Early implements BeanPostProcessor, Ordered {
        Early(Work work) {
            assertThat(work).isNotNull();
        }

        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }
    }

    @Test
    void aBeanThatIsMadeBeforeTheProxiesIsRefused() {
        runner.withUserConfiguration(Work.class, Early.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("made before beans get their proxies"));
        runner.withInitializer(context -> context.getBeanFactory().registerSingleton("work", new Work()))
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("@LeaderOnly"));
    }

    static class Egg extends Work {
        @Autowired
        Hen hen;
    }

    static class Hen {
        @Autowired
        Egg egg;
    }

    @Test
    void beansThatNeedEachOtherHaveEachOthersProxies() {
        Work.RUNS.set(0);
        runner.withAllowCircularReferences(true)
                .withUserConfiguration(Egg.class, Hen.class)
                .run(context -> {
                    context.getBean(Hen.class).egg.run();
                    assertThat(Work.RUNS).hasValue(0);
                });
    }

    static class One {
        One(@Lazy Two two) {
            assertThat(two).isNotNull();
        }

        @LeaderOnly
        void run() {
            Work.RUNS.incrementAndGet();
        }
    }

    static class Two {
        private final One one;

        Two(One one) {
            this.one = one;
        }

        One one() {
            return one;
        }
    }

    @Scope(value = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Scoped extends Work {}

    interface Job<T> {
        T run();
    }

    static class Generic implements Job<Mono<Integer>> {
        @LeaderOnly
        @Override
        public Mono<Integer> run() {
            return Mono.fromCallable(Work.RUNS::incrementAndGet);
        }
    }

    /** Parts of guarded work, and calls by way of the proxy, are guarded. */
    static class CallsItsProxy {
        private final ObjectProvider<CallsItsProxy> proxy;

        CallsItsProxy(ObjectProvider<CallsItsProxy> proxy) {
            this.proxy = proxy;
        }

        public void tick() {
            proxy.getObject().run();
            CallsItsProxy other = proxy.getObject();
            other.run();
        }

        @LeaderOnly
        void run() {
            part();
        }

        @LeaderOnly
        void part() {}
    }

    @LeaderOnly
    static class MarkedAsAWhole {
        @PostConstruct
        void begin() {
            refresh();
        }

        public void refresh() {}
    }

    private static Set<String> callersIn(Class<?> type) {
        return SelfCalls.in(
                type,
                Stream.of(type.getDeclaredMethods())
                        .filter(method -> method.isAnnotationPresent(LeaderOnly.class))
                        .collect(Collectors.toSet()));
    }

    @Test
    void aCallPastTheProxyIsFound() {
        assertThat(callersIn(CallsItself.class)).containsExactly("tick");
        assertThat(callersIn(CallsItsProxy.class)).isEmpty();
    }

    @LeaderOnly
    static class HasHelpers {
        public void run() {
            if (isDue()) {
                note();
            }
        }

        boolean isDue() {
            return true;
        }

        protected final void note() {
            Work.RUNS.incrementAndGet();
        }
    }

    /** The first release let such classes start. */
    @Test
    void anAnnotatedClassMayHaveHelperMethodsAndRunsOnlyOnTheLeader() {
        Work.RUNS.set(0);
        runner.withUserConfiguration(HasHelpers.class).run(context -> {
            HasHelpers bean = context.getBean(HasHelpers.class);
            bean.run();
            assertThat(Work.RUNS).hasValue(0);
            leadership.lead(1);
            bean.run();
            assertThat(Work.RUNS).hasValue(1);
        });
    }

    @Test
    void callsThatAreGuardedAreNotRefused() {
        runner.withUserConfiguration(CallsItsProxy.class, MarkedAsAWhole.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    interface Marked {
        @LeaderOnly
        void run();
    }

    static class ByInterface implements Marked {
        @Override
        public void run() {
            Work.RUNS.incrementAndGet();
        }
    }

    static class Wide {
        @LeaderOnly
        Flow.Publisher<Integer> flow() {
            return reactor.adapter.JdkFlowAdapter.publisherToFlowPublisher(
                    Flux.defer(() -> Flux.just(Work.RUNS.incrementAndGet())));
        }
    }

    @Test
    void injectedScopedGenericAndInterfaceBeansRunOnlyOnTheLeader() {
        Work.RUNS.set(0);
        runner.withUserConfiguration(One.class, Two.class, Scoped.class, Generic.class, ByInterface.class, Wide.class)
                .run(context -> {
                    Runnable all = () -> {
                        context.getBean(Two.class).one().run();
                        context.getBean(Scoped.class).run();
                        ((Job<?>) context.getBean(Generic.class)).run();
                        ((Mono<?>) ((Job<?>) context.getBean(Generic.class)).run()).block();
                        context.getBean(Marked.class).run();
                        reactor.adapter.JdkFlowAdapter.flowPublisherToFlux(
                                        context.getBean(Wide.class).flow())
                                .blockLast();
                    };
                    all.run();
                    assertThat(Work.RUNS).hasValue(0);
                    leadership.lead(1);
                    all.run();
                    assertThat(Work.RUNS).hasValue(5);
                });
    }

    @EnableScheduling
    static class ScheduledRx {
        private static final AtomicInteger RUNS = new AtomicInteger();

        @LeaderOnly
        @Scheduled(initialDelay = 1, fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        Completable run() {
            return Completable.fromAction(RUNS::incrementAndGet);
        }
    }

    @Test
    void aScheduledMethodOfRxJavaRunsOnTheLeaderAlone() {
        runner.withUserConfiguration(ScheduledRx.class).run(context -> {
            Runnable due = context.getBean(ScheduledTaskHolder.class)
                    .getScheduledTasks()
                    .iterator()
                    .next()
                    .getTask()
                    .getRunnable();
            due.run();
            assertThat(ScheduledRx.RUNS).hasValue(0);
            leadership.lead(1);
            due.run();
            assertThat(ScheduledRx.RUNS).hasValue(1);
        });
    }

    @Test
    void aMockNeedsNoGuard() {
        runner.withInitializer(context -> context.getBeanFactory().registerSingleton("work", Mockito.mock(Work.class)))
                .run(context -> assertThat(context).hasNotFailed());
    }
}
