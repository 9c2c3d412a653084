package io.reactorraft.spring.boot.internal.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.reactorraft.RaftException;
import io.reactorraft.coordination.table.Tables;
import io.reactorraft.micrometer.ObservationTracing;
import io.reactorraft.spring.boot.RaftAutoConfiguration;
import io.reactorraft.spring.boot.RaftCoordinationAutoConfiguration;
import io.reactorraft.spring.boot.RaftMetricsAutoConfiguration;
import io.reactorraft.spring.boot.Soon;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import reactor.util.context.Context;

/** A transaction is a part of its request's trace, and begins no trace by itself. */
class TransactionTracingTest {
    private final List<Observation.Context> ended = new CopyOnWriteArrayList<>();
    private final ObservationRegistry registry = ObservationRegistry.create();

    TransactionTracingTest() {
        registry.observationConfig().observationHandler(new ObservationHandler<>() {
            @Override
            public boolean supportsContext(Observation.Context context) {
                return "raft.transaction".equals(context.getName());
            }

            @Override
            public void onStop(Observation.Context context) {
                ended.add(context);
            }
        });
    }

    private void assertOutcomes(Observation request, String... outcomes) {
        assertThat(ended)
                .allMatch(context -> request.equals(context.getParentObservation()))
                .extracting(context -> context.getLowCardinalityKeyValues().stream()
                        .toList()
                        .getFirst()
                        .getValue())
                .containsExactly(outcomes);
    }

    @Test
    void onlyTheTransactionsOfARequestAreObserved() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        RaftMetricsAutoConfiguration.class,
                        RaftAutoConfiguration.class,
                        RaftCoordinationAutoConfiguration.class))
                .withPropertyValues("reactor-raft.standalone=true")
                .withBean(ObservationRegistry.class, () -> registry)
                .withBean(Hall.class)
                .run(context -> {
                    Hall hall = context.getBean(Hall.class);
                    Observation request = Observation.start("request", registry);
                    Mono<Void> refused = context.getBean(Tables.class).execute(tx -> {
                        throw new RaftException.Rejected("bid more");
                    });

                    hall.reserve(1, Duration.ofDays(1));
                    request.scoped(() -> hall.reserve(2, Duration.ZERO));
                    Soon.until("the timer has run", () -> !hall.delivered().isEmpty());
                    StepVerifier.create(refused.contextWrite(Context.of("micrometer.observation", request)))
                            .expectError(RaftException.Rejected.class)
                            .verify(Soon.LIMIT);

                    assertOutcomes(request, "committed", "rejected");
                });
    }

    @Test
    void anObservationEndsOnceWhenItsCallerLeaves() {
        ObservationTracing tracing = new ObservationTracing(registry);
        Observation request = Observation.start("request", registry);

        request.scoped(() -> {
            StepVerifier.create(tracing.transaction(Mono.never())).thenCancel().verify(Soon.LIMIT);
            StepVerifier.create(tracing.transaction(Mono.just(1)).flux().next())
                    .expectNext(1)
                    .expectComplete()
                    .verify(Soon.LIMIT);
        });

        assertOutcomes(request, "cancelled", "committed");
    }
}
