package io.reactorraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.evolution.FirstStateMachine;
import io.reactorraft.internal.state.Machines;
import io.reactorraft.internal.state.ReplicatedState;
import io.reactorraft.testkit.internal.world.StateMachineTrial;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** How state machines may read the snapshot that they restore, and what they must not do. */
class RestoringStateMachineTest {

    /** Ways to read all of it. */
    enum Reading {
        WHEN_SUBSCRIBED((snapshot, all) -> snapshot.doOnNext(all::add).then()),
        BLOCKING((snapshot, all) -> {
            all.addAll(snapshot.collectList().block());
            return Mono.empty();
        }),
        BLOCKING_WHEN_SUBSCRIBED(
                (snapshot, all) -> Mono.fromRunnable(() -> snapshot.toStream().forEach(all::add))),
        BLOCKING_FOR_ANOTHER_THREAD((snapshot, all) -> {
            snapshot.publishOn(Schedulers.boundedElastic()).doOnNext(all::add).blockLast();
            return Mono.empty();
        }),
        TWICE((snapshot, all) ->
                snapshot.next().thenMany(snapshot).doOnNext(all::add).then());

        @SuppressWarnings("ImmutableEnumChecker") // it keeps nothing
        private final BiFunction<Flux<Long>, List<Long>, Mono<Void>> way;

        Reading(BiFunction<Flux<Long>, List<Long>, Mono<Void>> way) {
            this.way = way;
        }
    }

    /** Ways to leave the node with a part of the state. */
    enum Leaving {
        ALL((snapshot, all) -> Mono.empty()),
        ALL_FOR_THE_MOMENT((snapshot, all) -> {
            snapshot.subscribe(all::add);
            return Mono.empty();
        }),
        ALL_BUT_THE_FIRST((snapshot, all) -> snapshot.next().doOnNext(all::add).then());

        @SuppressWarnings("ImmutableEnumChecker") // it keeps nothing
        private final BiFunction<Flux<Long>, List<Long>, Mono<Void>> way;

        Leaving(BiFunction<Flux<Long>, List<Long>, Mono<Void>> way) {
            this.way = way;
        }
    }

    private static class Numbers implements StateMachine<Long, Long> {
        private final BiFunction<Flux<Long>, List<Long>, Mono<Void>> way;
        private final List<Long> all = new ArrayList<>();
        private final ByteBuffer one = ByteBuffer.allocate(Long.BYTES);

        Numbers(BiFunction<Flux<Long>, List<Long>, Mono<Void>> way) {
            this.way = way;
        }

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
            all.add(entry.command());
            return (long) all.size();
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return Flux.fromIterable(List.copyOf(all))
                    .map(number -> one.clear().putLong(number).flip());
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            all.clear();
            return way.apply(snapshot.map(Codec.int64()::decode), all);
        }
    }

    private static List<ByteBuffer> snapshot(int numbers) {
        return IntStream.range(0, numbers)
                .mapToObj(number -> Codec.int64().encode((long) number))
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void aRestoreMayReadInAnyWayAndBlockMeanwhile(Reading reading) {
        Numbers machine = new Numbers(reading.way);
        assertThat(StateMachineTrial.restore(machine, snapshot(1_000))).isNull();
        assertThat(machine.all).hasSize(1_000).startsWith(0L, 1L, 2L).endsWith(999L);
    }

    @ParameterizedTest
    @EnumSource
    void aRestoreMustNotLeaveAnythingUnread(Leaving leaving) {
        assertThat(StateMachineTrial.restore(new Numbers(leaving.way), snapshot(2)))
                .hasMessageContaining("did not read the snapshot to its end");
    }

    @Test
    void aRestoreNeedNotWaitForTheEndBehindTheLastBuffer() {
        Numbers machine = new Numbers(Leaving.ALL_BUT_THE_FIRST.way);
        assertThat(StateMachineTrial.restore(machine, snapshot(1))).isNull();
        assertThat(machine.all).containsExactly(0L);
    }

    @Test
    void aBufferMayBeFilledAgainOnceItWasEmitted() {
        Numbers machine = new Numbers(Reading.WHEN_SUBSCRIBED.way);
        assertThat(StateMachineTrial.restore(machine, snapshot(3))).isNull();
        List<ByteBuffer> kept = new ReplicatedState(Machines.of(machine))
                .capture("default")
                .content()
                .collectList()
                .block();
        assertThat(kept).isEqualTo(snapshot(3));
    }

    /** A compressed snapshot, for instance, differs each time. */
    @Test
    void aSnapshotOfNewerCodeMayDifferFromWhatThisCodeWrites() {
        Numbers machine = new Numbers(Reading.WHEN_SUBSCRIBED.way);
        List<ByteBuffer> snapshot =
                List.of(ByteBuffer.allocate(16).putLong(5).putLong(6).flip());
        assertThat(StateMachineTrial.restore(machine, snapshot, 2)).isNull();
        assertThat(machine.all).containsExactly(5L);
    }

    /** Earlier releases do not say whether there were commands. Here all that the machine begins with was deleted. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anEmptySnapshotOfAnEarlierReleaseIsAStateUnlessThereWasNoStateMachine(boolean first) {
        class First extends Numbers implements FirstStateMachine {
            First() {
                super(Reading.WHEN_SUBSCRIBED.way);
            }
        }
        Numbers machine = first ? new First() : new Numbers(Reading.WHEN_SUBSCRIBED.way);
        machine.all.add(7L);
        assertThat(StateMachineTrial.restore(machine, List.of(), 0)).isNull();
        assertThat(machine.all).isEqualTo(first ? List.of(7L) : List.of());
    }

    @Test
    void anEmptySnapshotThatTheStateMachineCannotReadIsNamed() {
        IllegalStateException what = new IllegalStateException("no head");
        assertThat(StateMachineTrial.restore(new Numbers((numbers, all) -> Mono.error(what)), List.of(), 0))
                .hasMessageContaining("is empty like those of members without one")
                .hasCause(what);
    }

    @Test
    void whatTheOldCodeThrowsAtTheNewFormatIsTheCause() {
        IllegalStateException what = new IllegalStateException("what is this?");
        Throwable refused = StateMachineTrial.restore(new Numbers((numbers, all) -> Mono.error(what)), snapshot(1), 2);
        assertThat(refused)
                .hasMessageContaining("written by version 2 of the state machine")
                .hasRootCause(what);
        assertThat(StateMachineTrial.restore(new Numbers((numbers, all) -> Mono.error(what)), snapshot(1), 1))
                .isSameAs(what);
    }
}
