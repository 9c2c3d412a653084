package io.reactorraft.internal.check;

import static io.reactorraft.Alarm.Kind.STATE_DIFFERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.ExactNumbers;
import io.reactorraft.RaftNode;
import io.reactorraft.evolution.HashedState;
import io.reactorraft.harness.FullCampaign;
import io.reactorraft.machine.PureMachine;
import io.reactorraft.machine.Step;
import io.reactorraft.testkit.internal.memory.InMemoryDisk;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemoryNetwork;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** A pure state machine with an exact codec is compared, although it has no hash of its own. */
class DefaultHashTest {
    private static final int INTERVAL = (int) StateHashes.INTERVAL.toSeconds();
    private static final Duration SOON = Duration.ofSeconds(30);

    private final Boxes group = new Boxes(3);

    /** Adds numbers up, and with each of them an error that its results do not show. */
    private static class Sum extends PureMachine<Long, Long, Long> {
        private final Codec<Long> states;
        private final LongSupplier error;

        Sum(Codec<Long> states, LongSupplier error) {
            super(0L);
            this.states = states;
            this.error = error;
        }

        @Override
        public Step<Long, Long> apply(Long sum, Committed<Long> entry) {
            return new Step<>(sum + entry.command() + error.getAsLong(), 0L);
        }

        @Override
        public Codec<Long> stateCodec() {
            return states;
        }

        @Override
        public Codec<Long> commandCodec() {
            return Codec.int64();
        }

        @Override
        public Codec<Long> resultCodec() {
            return Codec.int64();
        }
    }

    private static final class OwnHash extends Sum implements HashedState {
        OwnHash(LongSupplier error) {
            super(new ExactNumbers(1), error);
        }

        @Override
        public long stateHash(int version) {
            return 7;
        }
    }

    private static LongSupplier random() {
        Random random = new Random(1);
        return () -> random.nextInt(1_000_000);
    }

    @Test
    void aRandomNumberRaisesAnAlarmThatNamesTheCausesAndStopsNobody() {
        LongSupplier error = random();
        group.startAll(() -> new Sum(new ExactNumbers(1), error));

        group.write(1);
        group.pass(5);

        for (String id : group.followers()) {
            assertThat(group.alarms(id)).containsExactly(STATE_DIFFERS);
            assertThat(group.message(id, STATE_DIFFERS)).contains("clock", "random number", "in place", "snapshot");
            assertThat(group.await(group.node(id).propose(1L)).result()).isZero();
        }
    }

    @Test
    void aHashOfTheStateMachineReplacesThatOfTheCodec() {
        LongSupplier error = random();
        group.startAll(() -> new OwnHash(error));

        group.write(1);
        group.pass(INTERVAL + 5);

        assertNoAlarm();
    }

    @Test
    void anIdleGroupComparesOnceAndThenWritesNothing() {
        group.startAll(() -> new Sum(new ExactNumbers(1), () -> 0));
        group.write(1);
        group.pass(5);
        long index = group.lastIndex();

        group.pass(5 * INTERVAL);

        assertThat(group.lastIndex()).isEqualTo(index);
        assertNoAlarm();
    }

    @Test
    @Tag("slow")
    void rolloutsAndRollbacksBetweenAllKindsOfHashRaiseNoAlarm() {
        rollOutWithoutAlarm(IntStream.of(1, 2, 1, 3, 2, 0));
    }

    @Test
    @FullCampaign
    void twentyRolloutsAndRollbacksRaiseNoAlarm() {
        rollOutWithoutAlarm(new Random(1).ints(20, 0, 4));
    }

    /** Release 0 has a plain codec, and so no default hash. Release 3 has a hash of its own. */
    private void rollOutWithoutAlarm(IntStream rollouts) {
        List<Codec<Long>> releases = List.of(Codec.int64(), new ExactNumbers(1), new ExactNumbers(2));
        Random random = new Random(1);
        group.startAll(() -> new Sum(releases.get(0), () -> 0));

        for (int release : rollouts.toArray()) {
            for (String id : group.ids) {
                group.restart(
                        id, release < releases.size() ? new Sum(releases.get(release), () -> 0) : new OwnHash(() -> 0));
                String next = group.ids.get(random.nextInt(3));
                group.await(group.node(next).transferLeadership(next));
                group.write(1);
                group.pass(INTERVAL + 5);
                assertNoAlarm();
            }
        }
    }

    @Test
    void membersOfOneShapeAreComparedDuringARollout() {
        group.start("n1", new Sum(new ExactNumbers(2), () -> 0));
        group.start("n2", new Sum(new ExactNumbers(2), () -> 1));
        group.start("n3", new Sum(new ExactNumbers(1), () -> 1));
        group.pass(4);
        group.await(group.node("n1").transferLeadership("n1"));

        group.write(1);
        group.pass(5);

        assertThat(group.alarms("n2")).containsExactly(STATE_DIFFERS);
        assertThat(group.alarms("n3")).isEmpty();
    }

    /** With real threads, since virtual time has only one. */
    @Test
    @Tag("slow")
    void aSlowHashGetsTheCapturedStateAndDelaysNoWrite(@TempDir Path directory) {
        record Call(long state, boolean mayBlock) {}
        CompletableFuture<Call> begun = new CompletableFuture<>();
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        ExactNumbers slow = new ExactNumbers(1) {
            @Override
            public long hash(Long value) {
                begun.complete(new Call(value, !Schedulers.isInNonBlockingThread()));
                mayEnd.join();
                return value;
            }
        };
        InMemoryDisk disk = new InMemoryDisk();
        RaftNode<Long, Long> node = RaftNode.builder("n1", new Sum(slow, () -> 0))
                .members("n1=a:7000")
                .dataDir(directory)
                .transport(new InMemoryNetwork(Schedulers.parallel(), 1).transport())
                .ownLogStore(new InMemoryLogStore(disk))
                .snapshotStore(new InMemorySnapshotStore(disk))
                .build();
        try {
            StepVerifier.create(node.start()
                            .then(node.ready())
                            .then(node.propose(3L))
                            .then(Mono.fromFuture(begun))
                            .delayUntil(call -> node.propose(4L)))
                    .expectNext(new Call(3, true))
                    .expectComplete()
                    .verify(SOON);
        } finally {
            mayEnd.complete(null);
            node.stop().block(SOON);
        }
    }

    private void assertNoAlarm() {
        assertThat(group.ids).allSatisfy(id -> assertThat(group.alarms(id)).isEmpty());
    }
}
