package io.reactorraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Committed;
import io.reactorraft.StateMachine;
import io.reactorraft.harness.Campaigns;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The five lines of the manual find the usual mistakes of a state machine, and name them. */
class StateMachineMistakesTest {
    private static final int SEEDS = 100;

    /** Counts its readings. A real clock ticks at another step in each run, and the step decides which check finds the mistake. */
    private static final AtomicLong SLOW_CLOCK = new AtomicLong();

    private static final int READINGS_A_SECOND = 20_000;

    /** A counter with one mistake, and what the test says of it. */
    enum Mistake {
        RESTORE_DOES_NOTHING("restore() does nothing", () -> new Counter() {
            @Override
            public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
                return snapshot.then();
            }
        }),
        RESTORE_ANSWERS_EARLY("did not read the snapshot to its end", () -> new Counter() {
            @Override
            public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
                snapshot.subscribe(buffer -> value = buffer.getLong());
                return Mono.empty();
            }
        }),
        RESTORE_KEEPS_OLD_CONTENT("restore() keeps old content", () -> new Counter() {
            @Override
            public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
                return snapshot.doOnNext(buffer -> value += buffer.getLong()).then();
            }
        }),
        SNAPSHOT_READS_LATE("snapshot() reads the state too late", () -> new Counter() {
            @Override
            public Flux<ByteBuffer> snapshot() {
                return Flux.defer(super::snapshot);
            }
        }),
        SNAPSHOT_FILLS_ONE_BUFFER_AGAIN("snapshot() fills one buffer again", () -> new Counter() {
            private final ByteBuffer one = ByteBuffer.allocate(Long.BYTES);

            @Override
            public Flux<ByteBuffer> snapshot() {
                return Flux.just(one.clear().putLong(value).flip());
            }
        }),
        SNAPSHOT_FILLS_ONE_BUFFER_FOR_ALL_PARTS("snapshot() fills one buffer again", () -> new Counter() {
            @Override
            public Flux<ByteBuffer> snapshot() {
                ByteBuffer part = ByteBuffer.allocate(1);
                long captured = value;
                return Flux.range(0, Long.BYTES)
                        .map(i -> part.clear().put((byte) (captured >> (8 * i))).flip());
            }
        }),
        APPLY_ASKS_A_CLOCK("is not deterministic", () -> new Counter() {
            @Override
            public Long apply(Committed<Long> entry) {
                return super.apply(entry) + System.nanoTime() % 2;
            }
        }),
        APPLY_ASKS_A_CLOCK_OF_SECONDS("apply() is not deterministic", () -> new Counter() {
            @Override
            public Long apply(Committed<Long> entry) {
                value = SLOW_CLOCK.incrementAndGet() / READINGS_A_SECOND;
                return 0L;
            }
        });

        private final String message;

        @SuppressWarnings("ImmutableEnumChecker") // it makes a new one each time
        private final Supplier<StateMachine<Long, Long>> machine;

        Mistake(String message, Supplier<StateMachine<Long, Long>> machine) {
            this.message = message;
            this.machine = machine;
        }
    }

    /** Its entries come in another order once the map was filled from a snapshot. */
    private static final class InAHashMap extends Counter {
        private final Map<Long, Long> sums = new HashMap<>();

        @Override
        public Long apply(Committed<Long> entry) {
            return sums.merge(entry.command() * 31, entry.index(), Long::sum);
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            Map<Long, Long> captured = new HashMap<>(sums);
            return Flux.fromIterable(captured.entrySet())
                    .map(each -> ByteBuffer.allocate(2 * Long.BYTES)
                            .putLong(each.getKey())
                            .putLong(each.getValue())
                            .flip());
        }

        /** Blocks, as it may. */
        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            sums.clear();
            snapshot.toStream().forEach(buffer -> sums.put(buffer.getLong(), buffer.getLong()));
            return Mono.empty();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void eachMistakeIsFoundAndNamed(Mistake mistake) {
        assertThatThrownBy(() -> SimulatedCluster.of(mistake.machine)
                        .commands(random -> random.nextLong(1, 10))
                        .check(1, SEEDS))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("seed")
                .hasMessageContaining(mistake.message);
    }

    @Test
    @Tag("slow")
    void aSoundStateMachinePasses() {
        SimulatedCluster.of(Counter::new)
                .commands(random -> random.nextLong(1, 10))
                .check(1, 10);
    }

    @Tag("campaign")
    @Test
    void aSoundStateMachinePassesOnFurtherSeeds() {
        SimulatedCluster.of(Counter::new)
                .commands(random -> random.nextLong(1, 10))
                .check(11, 10 + Campaigns.share(SEEDS - 10, 1));
    }

    @Test
    @Tag("slow")
    void aSoundStateMachineMayBlockAndNeedNotSort() {
        SimulatedCluster.of(InAHashMap::new)
                .commands(random -> random.nextLong(1, 1_000))
                .check(1, 10);
    }

    @Test
    void clustersOfTheTestRestoreSnapshots() {
        SimulationReport report =
                SimulatedCluster.of(Counter::new).commands(random -> 1L).run(1);
        assertThat(report.count(Happening.SNAPSHOT_INSTALLED)).isPositive();
    }

    @Test
    void eachNodeNeedsAStateMachineOfItsOwn() {
        Counter shared = new Counter();
        assertThatThrownBy(() ->
                        SimulatedCluster.of(() -> shared).commands(random -> 1L).run(1))
                .hasMessageContaining("the same state machine twice");
    }
}
