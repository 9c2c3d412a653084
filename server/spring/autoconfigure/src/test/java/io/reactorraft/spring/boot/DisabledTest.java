package io.reactorraft.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.spring.RaftLeadership;
import java.time.Duration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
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
            .withPropertyValues("reactor-raft.enabled=false", "reactor-raft.jobs.memory=true");

    @Test
    void theLeadershipAndTheLocksHoldWithinTheProcess() {
        runner.run(context -> {
            assertThat(context).doesNotHaveBean(RaftNode.class).doesNotHaveBean(LockProvider.class);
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
}
