package io.reactorraft.spring.boot.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Single;
import io.reactorraft.RaftException;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.SettableLeadership;
import jakarta.annotation.PostConstruct;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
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
import org.springframework.messaging.handler.annotation.MessageMapping;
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
                    assertThatThrownBy(context.getBean(Hen.class).egg::run).isInstanceOf(RaftException.NotLeader.class);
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

    static class Report {
        @LeaderOnly
        public void send(long day, String to) {}
    }

    static class WithArguments extends Report {
        private final long[] days = {1, 2};
        private double share;

        public void tick(int count) {
            send(
                    days[count & 1] << 2 > -days.length ? days[0]++ : (long) (share += 0.5),
                    "ann" + (share < count ? count : new int[1][2].length));
        }
    }

    static class InALambda extends Report {
        public Runnable tick() {
            return () -> send(1, "ann");
        }
    }

    static class ByReference extends Report {
        public BiConsumer<Long, String> tick() {
            return this::send;
        }
    }

    static class InAnAnonymousClass extends Report {
        public Runnable tick() {
            return new Runnable() {
                @Override
                public void run() {
                    send(1, "ann");
                }
            };
        }
    }

    static class ThroughAPrivateMethod extends Report {
        public void tick() {
            step();
        }

        private void step() {
            send(1, "ann");
        }
    }

    static class UnderAnotherName extends Report {
        @LeaderOnly("mail")
        public void tick() {
            send(1, "ann");
        }
    }

    abstract static class Template {
        public void tick() {
            step();
        }

        abstract void step();
    }

    static class FromASuperclass extends Template {
        @LeaderOnly
        @Override
        void step() {}
    }

    /** The compiler adds a bridge for each public method that it inherits. */
    public static class FromAHiddenSuperclass extends FromASuperclass {}

    interface Ticking {
        void send(long day, String to);

        default void tick() {
            send(1, "ann");
        }
    }

    static class FromADefaultMethod extends Report implements Ticking {}

    /** Kotlin compiles lambdas and suspending functions like this. */
    static class ThroughAStaticMethod extends Report {
        public void tick() {
            step(this);
        }

        static void step(ThroughAStaticMethod self) {
            self.send(1, "ann");
        }
    }

    @LeaderOnly
    static class JobAtTheStart {
        @PostConstruct
        void tick() {
            refresh();
        }

        @Scheduled(cron = "@daily")
        public void refresh() {}
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                CallsItself.class,
                WithArguments.class,
                InALambda.class,
                ByReference.class,
                InAnAnonymousClass.class,
                ThroughAPrivateMethod.class,
                UnderAnotherName.class,
                FromASuperclass.class,
                FromAHiddenSuperclass.class,
                FromADefaultMethod.class,
                ThroughAStaticMethod.class,
                JobAtTheStart.class
            })
    void aCallPastTheProxyIsRefused(Class<?> type) {
        runner.withUserConfiguration(type)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("is called from tick() of the same object")
                        .hasStackTraceContaining("move the called method to another bean"));
    }

    /** Has {@code this} on the stack below each call, but never as the receiver of an unguarded call. */
    static class CallsAnother extends Report {
        private String last = "";

        public void tick(CallsAnother proxy, long day) {
            last = switch ((int) day) {
                case 1 -> {
                    proxy.send(day > 1 ? day++ : day << 1, toString());
                    yield "one";
                }
                default -> proxy.name(this, day, day < 2.5 ? last : "ann" + day);
            };
            proxy.send(day, last);
        }

        @LeaderOnly
        public String name(Object of, long day, String otherwise) {
            Stream.of(otherwise).forEach(to -> step(day, to));
            return otherwise;
        }

        /** The check does not follow {@code this} through a variable, and must not take the private method for an entry. */
        @LeaderOnly
        public void again() {
            CallsAnother self = this;
            self.lastStep();
        }

        private void lastStep() {
            send(0, last);
        }

        private void step(long day, String to) {
            send(day, to);
        }
    }

    /** The listeners of Kafka, RabbitMQ and JMS are all declared like this. */
    @MessageMapping
    @Retention(RetentionPolicy.RUNTIME)
    @interface BrokerListener {}

    static class Listens {
        @LeaderOnly
        @BrokerListener
        void receive(String message) {}
    }

    @LeaderOnly
    static class ListensInMarkedClass {
        @BrokerListener
        void receive(String message) {}
    }

    @ParameterizedTest
    @ValueSource(classes = {Listens.class, ListensInMarkedClass.class})
    void aListenerThatWouldDropMessagesIsRefused(Class<?> type) {
        runner.withUserConfiguration(type)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("would fail each message")
                        .hasStackTraceContaining("start the listener on LeadershipGranted"));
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
            assertThatThrownBy(bean::run).isInstanceOf(RaftException.NotLeader.class);
            assertThat(Work.RUNS).hasValue(0);
            leadership.lead(1);
            bean.run();
            assertThat(Work.RUNS).hasValue(1);
        });
    }

    @Test
    void callsThatAreGuardedAreNotRefused() {
        runner.withUserConfiguration(CallsItsProxy.class, CallsAnother.class, MarkedAsAWhole.class)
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
                    List<Runnable> calls = List.of(
                            context.getBean(Two.class).one()::run,
                            context.getBean(Scoped.class)::run,
                            ((Mono<?>) ((Job<?>) context.getBean(Generic.class)).run())::block,
                            context.getBean(Marked.class)::run,
                            reactor.adapter.JdkFlowAdapter.flowPublisherToFlux(
                                    context.getBean(Wide.class).flow())::blockLast);
                    calls.forEach(call -> assertThatThrownBy(call::run).isInstanceOf(RaftException.NotLeader.class));
                    assertThat(Work.RUNS).hasValue(0);
                    leadership.lead(1);
                    calls.forEach(Runnable::run);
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
