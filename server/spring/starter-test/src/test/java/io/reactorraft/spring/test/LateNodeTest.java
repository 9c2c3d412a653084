package io.reactorraft.spring.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.spring.LeaderOnly;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import reactor.core.publisher.Sinks;

/** On a busy machine, the node may still be starting when the application context is complete. */
@SpringBootTest
@AutoConfigureTestRaft
class LateNodeTest {
    @Autowired
    private AtomicReference<String> firstAnswer;

    static class Invoices {
        @LeaderOnly("invoices")
        String send() {
            return "sent";
        }
    }

    /** Holds the start of the node back until the context has started all its beans. */
    static class LateStart implements BeanPostProcessor, ApplicationListener<ApplicationStartedEvent> {
        private final Sinks.Empty<Void> contextStarted = Sinks.empty();

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (!(bean instanceof RaftNode<?, ?> node)) {
                return bean;
            }
            return Proxy.newProxyInstance(
                    RaftNode.class.getClassLoader(),
                    new Class<?>[] {RaftNode.class},
                    (proxy, method, arguments) -> method.getName().equals("start")
                            ? contextStarted.asMono().then(node.start())
                            : method.invoke(node, arguments));
        }

        @Override
        public void onApplicationEvent(ApplicationStartedEvent event) {
            contextStarted.tryEmitEmpty();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        @Bean
        static LateStart lateStart() {
            return new LateStart();
        }

        @Bean
        Invoices invoices() {
            return new Invoices();
        }

        @Bean
        AtomicReference<String> firstAnswer() {
            return new AtomicReference<>();
        }

        @Bean
        ApplicationRunner firstCall(Invoices invoices, AtomicReference<String> firstAnswer) {
            return arguments -> firstAnswer.set(invoices.send());
        }
    }

    @Test
    void theFirstCallUnderANamedLeadershipRunsAlthoughTheNodeStartedLate() {
        assertThat(firstAnswer).hasValue("sent");
    }
}
