package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.RaftLeadership;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** An application with {@code reactor-raft.enabled=false}. */
class DisabledTest {
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    RaftAutoConfiguration.class,
                    RaftCoordinationAutoConfiguration.class,
                    RaftShedLockAutoConfiguration.class,
                    RaftJobsAutoConfiguration.class,
                    RaftDisabledAutoConfiguration.class))
            .withPropertyValues("reactor-raft.enabled=false");

    @Test
    void theLeadershipAndTheLocksHoldWithinTheProcess() {
        runner.run(context -> {
            assertThat(context).doesNotHaveBean(RaftNode.class);
            LockProvider shedLock = context.getBean(LockProvider.class);
            LockConfiguration job = new LockConfiguration(Instant.now(), "job", Duration.ofHours(1), Duration.ZERO);
            assertThat(shedLock.lock(job)).isPresent();
            assertThat(shedLock.lock(job)).isEmpty();
            assertThat(context.getBean(RaftLeadership.class).isLeader()).isTrue();
            Coordination raft = context.getBean(Coordination.class);
            Mono<String> second = raft.lock("stock")
                    .within(Duration.ZERO)
                    .hold(Mono.just("two holders"))
                    .onErrorReturn("refused");
            assertThat(raft.lock("stock").hold(second).block(Soon.LIMIT)).isEqualTo("refused");
        });
    }

    @Test
    void theCoordinationCanBeAskedForOnAReactiveThread() {
        runner.run(context -> StepVerifier.create(Mono.fromSupplier(() -> context.getBean(Coordination.class))
                        .subscribeOn(Schedulers.parallel())
                        .flatMap(raft -> raft.lock("stock").hold(Mono.just("held"))))
                .expectNext("held")
                .expectComplete()
                .verify(Soon.LIMIT));
    }

    @Test
    void theBeansOfTheApplicationWin() {
        runner.withBean(SettableLeadership.class)
                .run(context ->
                        assertThat(context).getBean(RaftLeadership.class).isInstanceOf(SettableLeadership.class));
    }

    /** Stands for the configuration of a library whose name sorts after ours. */
    @AutoConfiguration
    @AutoConfigureOrder(1)
    static class SharedLocks {
        @Bean
        @ConditionalOnMissingBean
        LockProvider table() {
            return wanted -> Optional.empty();
        }
    }

    @Test
    void theLockProviderOfAnotherLibraryWins() {
        runner.withConfiguration(AutoConfigurations.of(SharedLocks.class))
                .run(context ->
                        assertThat(context).getBeanNames(LockProvider.class).containsExactly("table"));
    }
}
