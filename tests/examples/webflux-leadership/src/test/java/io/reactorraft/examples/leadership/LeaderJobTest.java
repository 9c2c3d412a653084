package io.reactorraft.examples.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.RaftNode;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.test.scheduler.VirtualTimeScheduler;

class LeaderJobTest {

    @Test
    void aJobThatHasFailedOftenStartsAgainAsSoonAsEver() {
        VirtualTimeScheduler time = VirtualTimeScheduler.getOrSet();
        try {
            AtomicInteger begun = new AtomicInteger();
            new LeaderJob(leading(Flux.defer(() -> {
                begun.incrementAndGet();
                return Flux.error(new IllegalStateException("failed"));
            })));
            time.advanceTimeBy(Duration.ofMinutes(5));
            assertThat(begun.get()).isGreaterThan(290);
        } finally {
            VirtualTimeScheduler.reset();
        }
    }

    /** A node whose leader-only work is this. */
    @SuppressWarnings("unchecked")
    private static RaftNode<Long, Long> leading(Flux<Object> work) {
        return (RaftNode<Long, Long>) Proxy.newProxyInstance(
                RaftNode.class.getClassLoader(),
                new Class<?>[] {RaftNode.class},
                (proxy, method, arguments) -> method.getName().equals("whileLeader") ? work : null);
    }
}
