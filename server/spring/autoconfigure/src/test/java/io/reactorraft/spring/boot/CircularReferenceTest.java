package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftException;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.internal.leader.LeaderOnlyProcessor;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.Advisor;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.Role;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** Beans that refer to each other. The test runs their schedules itself. */
class CircularReferenceTest {
    private static final long A_DAY = 86_400_000;

    static class Mail {
        @Autowired
        AtomicInteger sent;

        @Autowired
        Job job;

        @Autowired
        Mail self;

        @Async
        @LeaderOnly
        @Scheduled(fixedDelay = A_DAY, initialDelay = A_DAY)
        public void send() {
            sent.incrementAndGet();
        }
    }

    static class Job {
        @Autowired
        Mail mail;

        @Scheduled(fixedDelay = A_DAY, initialDelay = A_DAY)
        void run() {
            try {
                mail.send();
            } catch (RaftException.NotLeader refused) {
                // Only the call of Spring's own timer is skipped in silence.
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class Plain {}

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    @EnableAsync
    static class WithAsync {
        @Bean
        Executor taskExecutor() {
            return Runnable::run;
        }
    }

    /** As {@code @Transactional} makes its proxies. */
    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    @Import(AutoProxies.class)
    static class WithAnotherProxy {
        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static Advisor around() {
            NameMatchMethodPointcutAdvisor advisor =
                    new NameMatchMethodPointcutAdvisor((MethodInterceptor) call -> call.proceed());
            advisor.setMappedName("send");
            return advisor;
        }
    }

    static class AutoProxies implements ImportBeanDefinitionRegistrar {
        @Override
        public void registerBeanDefinitions(AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
            AopConfigUtils.registerAutoProxyCreatorIfNecessary(registry);
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Plain.class, WithAsync.class, WithAnotherProxy.class})
    void everyScheduleIsGuardedAndExistsOnceWhicheverBeanIsMadeFirst(Class<?> configuration) {
        for (List<Class<?>> order : List.of(List.of(Mail.class, Job.class), List.of(Job.class, Mail.class))) {
            SettableLeadership leadership = new SettableLeadership();
            AtomicInteger sent = new AtomicInteger();
            new ApplicationContextRunner()
                    .withAllowCircularReferences(true)
                    .withBean(LeaderOnlyProcessor.class)
                    .withBean(SettableLeadership.class, () -> leadership)
                    .withBean(AtomicInteger.class, () -> sent)
                    .withUserConfiguration(configuration)
                    .withBean(order.get(0))
                    .withBean(order.get(1))
                    .run(context -> {
                        Runnable all = () -> context.getBean(ScheduledTaskHolder.class).getScheduledTasks().stream()
                                .map(ScheduledTask::getTask)
                                .forEach(task -> task.getRunnable().run());
                        assertThat(context.getBean(Job.class).mail).isSameAs(context.getBean(Mail.class));
                        all.run();
                        assertThat(sent).hasValue(0);
                        leadership.lead(1);
                        all.run();
                        assertThat(sent).hasValue(2);
                    });
        }
    }
}
