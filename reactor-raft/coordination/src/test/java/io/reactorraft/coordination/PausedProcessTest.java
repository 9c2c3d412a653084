package io.reactorraft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** The example of the page: a process that stood still for longer than its session is refused by its number. */
class PausedProcessTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** A warehouse that accepts no order with a lower number than it has seen. */
    private static final class Warehouse {
        private final List<String> orders = new ArrayList<>();
        private long highest;

        synchronized boolean order(String what, long fence) {
            if (fence < highest) {
                return false;
            }
            highest = fence;
            return orders.add(what);
        }
    }

    @Test
    void aPausedHolderIsRefusedByItsFencingToken() {
        try (TestCoordination group = new TestCoordination()) {
            TestProcess paused = new TestProcess("paused", group);
            TestProcess other = new TestProcess("other", group);
            Warehouse warehouse = new Warehouse();
            Sinks.One<Long> begun = Sinks.one();

            paused.coordination()
                    .lock("stock")
                    .hold(grant -> {
                        begun.tryEmitValue(grant.fence());
                        return Mono.never();
                    })
                    .subscribe(done -> {}, lost -> {});
            long fence = begun.asMono().blockOptional(PATIENCE).orElseThrow();
            CompletableFuture<Boolean> next = other.coordination()
                    .lock("stock")
                    .hold(grant -> Mono.fromSupplier(() -> warehouse.order("by the other", grant.fence())))
                    .toFuture();
            other.pass(Duration.ofSeconds(18)); // time that the paused process does not notice

            assertThat(next).succeedsWithin(PATIENCE).isEqualTo(true);
            assertThat(warehouse.order("by the paused one", fence)).isFalse();
            assertThat(warehouse.orders).containsExactly("by the other");
        }
    }
}
