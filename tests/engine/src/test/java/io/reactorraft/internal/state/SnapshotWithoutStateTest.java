package io.reactorraft.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.RaftNodeBuilder;
import io.reactorraft.StateMachine;
import io.reactorraft.Told;
import io.reactorraft.VirtualCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A snapshot may hold no bytes for a state machine. A skip must still bring that state machine back to where the snapshot stands. */
class SnapshotWithoutStateTest {
    private static final long POISON = 666;

    private final VirtualCluster cluster = new VirtualCluster(451, 1);
    private boolean isTerse;

    /** The manual's counter: an empty snapshot leaves it as it is. */
    private static class Counter implements StateMachine<Long, Long> {
        long value;

        @Override
        public Codec<Long> commandCodec() {
            return Codec.int64();
        }

        @Override
        public Codec<Long> resultCodec() {
            return Codec.int64();
        }

        @Override
        public Long apply(Committed<Long> entry) {
            value += entry.command();
            if (entry.command() == POISON) {
                throw new IllegalStateException("poisoned");
            }
            return value;
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return Flux.just(Codec.int64().encode(value));
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            return snapshot.doOnNext(buffer -> value = Codec.int64().decode(buffer))
                    .then();
        }
    }

    /** An earlier release of it, which writes nothing for zero. */
    private static final class Terse extends Counter {
        @Override
        public Flux<ByteBuffer> snapshot() {
            return value == 0 ? Flux.empty() : super.snapshot();
        }
    }

    private static final class Visitors extends Counter {}

    @Test
    void aSnapshotFromBeforeTheFirstStateMachineAppliesNothingTwice() {
        RaftNode<Void, Void> before = start(new ElectionOnly(), Map.of());
        Told.of(before.snapshot()).after(cluster).value();
        stop(before);

        Counter counter = new Counter();
        RaftNode<Long, Long> node = start(counter, Map.of());
        for (int round = 1; round <= 2; round++) {
            cluster.snapshots("n1").savesAfter(Mono.never()); // the second skip begins at the same snapshot
            Told.of(node.propose(10L)).after(cluster).value();
            skipPoison(node);
            assertThat(counter.value).isEqualTo(10L * round);
        }
    }

    @Test
    void aGroupThatWasFoundedWithEmptyStatesAppliesNothingTwice() {
        found(RaftNode.builder("n1", new Counter()), Flux.empty(), Flux.empty());
        Counter counter = new Counter();
        Visitors visitors = new Visitors();
        RaftNode<Long, Long> node = start(counter, Map.of("visitors", visitors));
        Told.of(node.propose(10L)).after(cluster).value();
        Told.of(node.part(Visitors.class).propose(7L)).after(cluster).value();
        skipPoison(node);
        assertThat(List.of(counter.value, visitors.value)).containsExactly(10L, 7L);
    }

    @Test
    void aStateMachineThatWroteAnEmptySnapshotReturnsToItThroughItsFirstState() {
        Counter counter = new Counter() {
            @Override
            public Flux<ByteBuffer> snapshot() {
                return value == 0 && isTerse ? Flux.empty() : super.snapshot();
            }
        };
        RaftNode<Long, Long> node = start(counter, Map.of());
        isTerse = true;
        Told.of(node.propose(0L)).after(cluster).value();
        Told.of(node.snapshot()).after(cluster).value();
        Told.of(node.propose(10L)).after(cluster).value();

        skipPoison(node);

        assertThat(counter.value).isEqualTo(10);
    }

    @Test
    void aStateMachineWithOwnFilesReturnsToItsEmptySnapshotAtAStart() {
        Counter before = new Counter() {
            @Override
            public Flux<ByteBuffer> snapshot() {
                return isTerse ? Flux.empty() : super.snapshot();
            }
        };
        RaftNode<Long, Long> node = start(before, Map.of());
        isTerse = true;
        Told.of(node.snapshot()).after(cluster).value();
        Told.of(node.propose(10L)).after(cluster).value();
        stop(node);
        Counter counter = new Counter();
        counter.value = before.value;

        start(counter, Map.of());

        assertThat(counter.value).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"an empty first state", "and an empty snapshot", "an empty snapshot alone"})
    void whatAnEarlierReleaseWroteAsNothingAppliesNothingTwice(String left) {
        boolean isFounded = left.endsWith("alone");
        if (isFounded) {
            found(RaftNode.builder("n1", new Terse()), Flux.just(Codec.int64().encode(5L)), Flux.empty());
        }
        RaftNode<Long, Long> before = start(new Terse(), Map.of("visitors", new Visitors()));
        if (left.contains("snapshot")) {
            Told.of(before.propose(isFounded ? -5L : 0L)).after(cluster).value();
            Told.of(before.snapshot()).after(cluster).value();
        }
        stop(before);
        Counter counter = new Counter();
        RaftNode<Long, Long> node = start(counter, Map.of("visitors", new Visitors()));
        Told.of(node.propose(10L)).after(cluster).value();

        skipPoison(node);

        assertThat(counter.value).isEqualTo(10);
    }

    @Test
    void aGroupWithPartsAloneIsFoundedWithTheirStateAndGetsAStateMachineLater() {
        found(RaftNode.builder("n1"), Flux.empty(), Flux.just(Codec.int64().encode(42L)));
        Visitors visitors = new Visitors();
        RaftNode<Void, Void> before = start(new ElectionOnly(), Map.of("visitors", visitors));
        Told.of(before.part(Visitors.class).propose(1L)).after(cluster).value();
        assertThat(visitors.value).isEqualTo(43);
        stop(before);

        Counter counter = new Counter();
        visitors = new Visitors();
        RaftNode<Long, Long> node = start(counter, Map.of("visitors", visitors));
        Told.of(node.propose(10L)).after(cluster).value();
        skipPoison(node);
        assertThat(List.of(counter.value, visitors.value)).containsExactly(10L, 43L);
    }

    @Test
    void aToolWithoutAStateMachineFoundsAGroupWithAState() {
        found(RaftNode.builder("n1"), Flux.just(Codec.int64().encode(5L)), Flux.empty());
        Counter counter = new Counter();
        start(counter, Map.of("visitors", new Visitors()));
        assertThat(counter.value).isEqualTo(5);
    }

    @Test
    void aSkipIsRefusedIfTheFirstStateCannotBeRead() {
        RaftNode<Long, Long> node = start(new Counter(), Map.of());
        cluster.snapshots("n1").endsFirstStateWith(Mono.error(new IOException("a frame is damaged")));

        Told.of(node.propose(POISON));
        cluster.pass(Duration.ofSeconds(1));
        assertThat(Told.of(node.skip(node.status().lastIndex())).after(cluster).error())
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("a frame is damaged");
    }

    private void found(RaftNodeBuilder<?, ?> builder, Flux<ByteBuffer> own, Flux<ByteBuffer> visitors) {
        Told<Void> founded = Told.of(builder.part("visitors", new Visitors())
                        .clusterId("simulated")
                        .members(List.of(cluster.member("n1")))
                        .dataDir(Path.of("simulated", "n1"))
                        .logStore(cluster.log("n1"))
                        .snapshotStore(cluster.snapshots("n1"))
                        .found(own, Map.of("visitors", visitors)))
                .after(cluster);
        assertThat(founded.done() && !founded.failed()).isTrue();
    }

    private <C, R> RaftNode<C, R> start(StateMachine<C, R> own, Map<String, StateMachine<?, ?>> parts) {
        RaftNode<C, R> node = cluster.create("n1", new Machines<>(own, parts));
        Told<Void> ready = Told.of(node.start().then(node.ready()));
        cluster.pass(Duration.ofSeconds(5));
        assertThat(ready.done() && !ready.failed()).isTrue();
        return node;
    }

    private void stop(RaftNode<?, ?> node) {
        Told.of(node.stop());
        cluster.pass(Duration.ofSeconds(10));
    }

    private void skipPoison(RaftNode<Long, Long> node) {
        Told.of(node.propose(POISON));
        cluster.pass(Duration.ofSeconds(1));
        Told<Void> skipped = Told.of(node.skip(node.status().lastIndex()));
        cluster.pass(Duration.ofSeconds(1));
        assertThat(skipped.done() && !skipped.failed()).isTrue();
    }
}
