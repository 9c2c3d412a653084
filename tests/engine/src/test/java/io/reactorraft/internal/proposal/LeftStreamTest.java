package io.reactorraft.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Applied;
import io.reactorraft.VirtualCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Hooks;

/** Whoever leaves while an error is on its way to it: Reactor would log that as lost, stack and all. */
class LeftStreamTest {

    private final List<Throwable> dropped = new ArrayList<>();

    @BeforeEach
    void watch() {
        Hooks.onErrorDropped(dropped::add);
    }

    @AfterEach
    void reset() {
        Hooks.resetOnErrorDropped();
    }

    @Test
    void aCancelledStreamGetsNoErrorThatReactorWouldLogAsDropped() {
        VirtualCluster cluster = new VirtualCluster(120, 3).started();
        List<Throwable> told = new ArrayList<>();
        cluster.network.isolate("n1");
        Disposable.Swap one = Disposables.swap();
        Disposable.Swap other = Disposables.swap();
        one.update(stream(cluster).subscribe(answer -> {}, error -> {
            told.add(error);
            other.dispose();
        }));
        other.update(stream(cluster).subscribe(answer -> {}, error -> {
            told.add(error);
            one.dispose();
        }));

        cluster.pass(Duration.ofSeconds(20));

        assertThat(told).as("whoever is told first has the other leave").hasSize(1);
        assertThat(dropped).isEmpty();
    }

    private static Flux<Applied<Long>> stream(VirtualCluster cluster) {
        return cluster.node("n1").proposeAll(Flux.just("a", "b"));
    }
}
