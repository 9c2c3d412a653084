package io.reactorraft.spring.boot.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.RaftException;
import io.reactorraft.spring.LeaderOnly;
import io.reactorraft.spring.boot.SettableLeadership;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.env.MapPropertySource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import reactor.test.publisher.TestPublisher;

/** Methods that need a leadership with a name, which the test gives and takes. */
class NamedLeaderOnlyTest {
    private static final Duration SOON = Duration.ofSeconds(30);

    private final Map<String, Seat> seats = new ConcurrentHashMap<>();
    private final SettableLeadership group = new SettableLeadership();
    private final ApplicationContextRunner withoutLibrary = new ApplicationContextRunner()
            .withBean(LeaderOnlyProcessor.class)
            .withBean(SettableLeadership.class, () -> group);
    private final ApplicationContextRunner runner = withoutLibrary
            .withBean(
                    NamedLeaderships.class,
                    () -> new NamedLeaderships(name -> seats.computeIfAbsent(name, Seat::new), () -> "n1"))
            .withBean(Start.class);

    /** Starts the campaigns, as the life cycle of a node does. */
    static class Start {
        Start(LeaderOnlyProcessor processor) {
            processor.guards().stand();
        }
    }

    @LeaderOnly("reports")
    static class Jobs {
        private final AtomicInteger runs = new AtomicInteger();
        private final TestPublisher<Integer> stream = TestPublisher.create();

        public void report() {
            runs.addAndGet(1);
        }

        @LeaderOnly("invoices")
        void invoice() {
            runs.addAndGet(10);
        }

        @LeaderOnly
        void lead() {
            runs.addAndGet(100);
        }

        @LeaderOnly("invoices")
        Flux<Integer> stream() {
            return stream.flux();
        }
    }

    private Seat seat(String name) {
        return Objects.requireNonNull(seats.get(name), name);
    }

    @Test
    void eachMethodNeedsItsOwnLeadership() {
        Jobs target = new Jobs();
        runner.withBean(Jobs.class, () -> target).run(context -> {
            assertThat(seats).containsOnlyKeys("invoices", "reports");
            Jobs jobs = context.getBean(Jobs.class);
            Runnable all = () -> Stream.<Runnable>of(jobs::report, jobs::invoice, jobs::lead)
                    .forEach(call -> Mono.fromRunnable(call)
                            .onErrorComplete(RaftException.NotLeader.class)
                            .block());
            all.run();
            assertThat(target.runs).hasValue(0);
            seat("invoices").give();
            all.run();
            assertThat(target.runs).hasValue(10);
            seat("invoices").take();
            seat("reports").give();
            all.run();
            assertThat(target.runs).hasValue(11);
            seat("reports").take();
            group.lead(1);
            all.run();
            assertThat(target.runs).hasValue(111);
        });
    }

    @Test
    void aPublisherIsCancelledWhenItsLeadershipIsLost() {
        Jobs target = new Jobs();
        runner.withBean(Jobs.class, () -> target).run(context -> {
            group.lead(1);
            Flux<Integer> work = context.getBean(Jobs.class).stream();
            StepVerifier.create(work).expectError(RaftException.NotLeader.class).verify(SOON);
            seat("invoices").give();
            StepVerifier.create(work)
                    .then(() -> group.follow(2)) // means nothing here
                    .then(() -> target.stream.next(8))
                    .expectNext(8)
                    .then(seat("invoices")::take)
                    .expectError(RaftException.OutcomeUnknown.class)
                    .verify(SOON);
            target.stream.assertCancelled(1);
        });
    }

    static class Regional {
        @LeaderOnly("sync-${region}")
        String sync() {
            return "synced";
        }

        @LeaderOnly("#{'${region}'.toUpperCase()}")
        void shout() {}

        @LeaderOnly("${job:mail}")
        void mail() {}
    }

    @Test
    void aNameMayHavePlaceholdersAndExpressions() {
        runner.withBean(Regional.class)
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new MapPropertySource("file", Map.of("region", "east "))))
                .run(context -> {
                    assertThat(seats).containsOnlyKeys("sync-east", "EAST", "mail");
                    assertThatThrownBy(context.getBean(Regional.class)::sync)
                            .hasMessageContaining("lacks the leadership 'sync-east'");
                    seat("sync-east").give();
                    assertThat(context.getBean(Regional.class).sync()).isEqualTo("synced");
                });
    }

    @Test
    void aPlaceholderWithoutAValueIsRefused() {
        ApplicationContextRunner lenient = runner.withBean(Regional.class);
        for (ApplicationContextRunner each :
                List.of(lenient, lenient.withBean(PropertySourcesPlaceholderConfigurer.class))) {
            each.run(context -> assertThat(context)
                    .getFailure()
                    .hasMessageContaining("@LeaderOnly(")
                    .hasMessageContaining("placeholder"));
        }
    }

    @Lazy
    static class Later extends Jobs {}

    @Test
    void withoutTheCoordinationTheApplicationDoesNotStart() {
        for (Class<?> type : new Class<?>[] {Jobs.class, Later.class}) {
            withoutLibrary
                    .withUserConfiguration(type)
                    .run(context -> assertThat(context)
                            .getFailure()
                            .hasMessageContaining("@LeaderOnly(\"invoices\") on ")
                            .hasMessageContaining("need a Coordination bean"));
        }
    }

    static class Needed {
        @LeaderOnly("invoices")
        @Scheduled(fixedDelay = 1000)
        Mono<Void> run() {
            return Mono.empty();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableScheduling
    static class Circle {
        @Bean
        NamedLeaderships leaderships(Needed job) {
            assertThat(job).isNotNull();
            return new NamedLeaderships(Seat::new, () -> "n1");
        }
    }

    /** As the state machine of the node may be one. Spring calls such a method while it makes the bean. */
    @Test
    void aJobMayBePartOfWhatTheLeadershipsNeed() {
        withoutLibrary
                .withBean(Needed.class)
                .withUserConfiguration(Circle.class)
                .run(context -> assertThat(context).hasNotFailed());
    }
}
