package io.reactorraft.jobs;

import io.reactorraft.Discovery;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.CoordinationAdmin;
import io.reactorraft.testkit.internal.fixtures.FreePorts;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** What the applications with a starter share: the full auto-configuration, discovery, and questions on the standard input. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableScheduling
class Application {
    static final String READY = "ready";

    @Bean
    @ConditionalOnProperty("instances")
    Discovery instances(@Value("${instances}") Set<String> addresses) {
        return () -> Mono.just(addresses);
    }

    static List<String> freeAddresses() {
        return FreePorts.find(3).stream().map(port -> "127.0.0.1:" + port).toList();
    }

    /** The arguments of a member. Only {@code settle} differs from the defaults. */
    static List<String> member(List<String> addresses, int place) {
        return List.of(
                "--instances=" + String.join(",", addresses),
                "--reactor-raft.address=" + addresses.get(place),
                "--reactor-raft.discovery.state-may-be-lost=true",
                "--reactor-raft.discovery.settle=3s");
    }

    static void answer(ApplicationContext context, UnaryOperator<String> answers) {
        Questions.answer(
                question -> question.equals(READY) ? Boolean.toString(isReady(context)) : answers.apply(question));
    }

    private static boolean isReady(ApplicationContext context) {
        return context.getBean(ApplicationAvailability.class).getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC
                && insist(admin(context).remembersJobs());
    }

    static CoordinationAdmin admin(ApplicationContext context) {
        return context.getBean(Coordination.class).admin();
    }

    static <T> T insist(Mono<T> request) {
        return request.retryWhen(Retry.fixedDelay(600, Duration.ofMillis(200)))
                .blockOptional()
                .orElseThrow();
    }
}
