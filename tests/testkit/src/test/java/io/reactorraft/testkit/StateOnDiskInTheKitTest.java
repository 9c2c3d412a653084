package io.reactorraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactorraft.Applied;
import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.DiskStateMachine;
import io.reactorraft.Member;
import io.reactorraft.RaftConfig;
import io.reactorraft.RaftNode;
import io.reactorraft.VirtualNode;
import io.reactorraft.testkit.internal.memory.InMemoryLogStore;
import io.reactorraft.testkit.internal.memory.InMemoryNetwork;
import io.reactorraft.testkit.internal.memory.InMemorySnapshotStore;
import io.reactorraft.testkit.internal.processes.SimulatedHost;
import io.reactorraft.testkit.internal.processes.SimulatedWorld;
import io.reactorraft.testkit.internal.world.StateMachineTrial;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** The tools of the test kit run a user's {@link DiskStateMachine} or refuse it, and leave neither files nor open stores behind. */
class StateOnDiskInTheKitTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Member ALONE = Member.voter("n1", "host1:7000");

    private final List<FileCounter> counters = new CopyOnWriteArrayList<>();
    private final List<Path> directories = new CopyOnWriteArrayList<>();

    /** A counter in one file, with the note behind it. It throws where a real store would. */
    private class FileCounter extends Counter implements DiskStateMachine<Long, Long> {
        private @Nullable Path file;
        private long committed;
        private byte[] note = {};
        private int readers;

        FileCounter() {
            counters.add(this);
        }

        @Override
        public Optional<ByteBuffer> open(Path directory) throws IOException {
            directories.add(directory);
            Path opened = directory.resolve("counter");
            file = opened;
            ByteBuffer bytes =
                    ByteBuffer.wrap(Files.exists(opened) ? Files.readAllBytes(opened) : new byte[Long.BYTES]);
            value = bytes.getLong();
            committed = value;
            note = new byte[bytes.remaining()];
            bytes.get(note);
            return note.length == 0 ? Optional.empty() : Optional.of(ByteBuffer.wrap(note));
        }

        @Override
        public Long apply(Committed<Long> entry) {
            Objects.requireNonNull(file, "the store is closed");
            return super.apply(entry);
        }

        @Override
        public void commit(ByteBuffer given) {
            note = new byte[given.remaining()];
            given.get(note);
            write();
        }

        void write() {
            committed = value;
            ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES + note.length).putLong(value);
            try {
                Files.write(
                        Objects.requireNonNull(file, "the store is closed"),
                        bytes.put(note).array());
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        @Override
        public void close() {
            assertThat(readers).as("snapshots that are read at the close").isZero();
            file = null;
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            assertThat(value).as("the value at a snapshot").isEqualTo(committed);
            readers++;
            return super.snapshot().doFinally(end -> readers--);
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            assertThat(note).as("the note at a restore").isEmpty();
            return super.restore(snapshot);
        }
    }

    @AfterEach
    void nothingIsLeft() {
        assertThat(counters).allMatch(counter -> counter.file == null, "is closed");
        assertThat(directories).allMatch(Path::isAbsolute).noneMatch(Files::exists);
    }

    private SimulatedCluster<Long, Long> cluster() {
        return SimulatedCluster.<Long, Long>of(FileCounter::new).commands(random -> random.nextLong(0, 10));
    }

    @Test
    @Tag("slow")
    void aStoreSurvivesEveryFault() {
        cluster().check(1, 2);

        assertThat(directories).isNotEmpty();
    }

    @Test
    @Tag("slow")
    void aStoreIsCopiedAndLostWithItsDisk() {
        cluster().changingMembers().check(1, 1);
    }

    @Test
    void aSeedIsTheSameRunTwice() {
        assertThat(cluster().run(3)).isEqualTo(cluster().run(3));
    }

    @Test
    @Tag("slow")
    void aStoreThatCommitsByItselfIsNamed() {
        SimulatedCluster<Long, Long> eager = SimulatedCluster.<Long, Long>of(() -> new FileCounter() {
                    @Override
                    public Long apply(Committed<Long> entry) {
                        Long result = super.apply(entry);
                        write();
                        return result;
                    }
                })
                .commands(random -> 1L);

        assertThatThrownBy(() -> eager.check(1, 1)).hasMessageContaining("Only commit() may make changes last");
    }

    @Test
    void aCrashClosesTheStoreAndTheRestartGoesOnFromIt() {
        try (Simulation<Long, Long> run = cluster().start(1)) {
            run.leader().propose(5L).subscribe();
            run.advance(Duration.ofSeconds(1));
            FileCounter crashed = (FileCounter) run.stateMachine("n2");

            run.crash("n2");
            assertThat(crashed.file).isNull();
            run.restart("n2");
            run.advance(Duration.ofSeconds(3));

            assertThat(((FileCounter) run.stateMachine("n2")).value()).isEqualTo(5);
            assertThat(directories).allMatch(Files::exists);
        }
    }

    @Test
    void theFilesOfAHostGoWhenAnotherTakesItsPlace() {
        try (SimulatedWorld world = new SimulatedWorld(1, null)) {
            SimulatedHost host = world.newHost("n1");
            host.boot(ALONE, List.of(ALONE), List.of(), RaftConfig.defaults(), new FileCounter(), Map.of())
                    .start()
                    .subscribe();
            while (world.step(TimeUnit.SECONDS.toNanos(1))) {
                assertThat(world.hasEnded()).isFalse();
            }
            host.crash();
            assertThat(directories).singleElement().matches(Files::exists);

            world.newHost("n1");

            nothingIsLeft();
        }
    }

    @Test
    void aTestRaftKeepsTheStoreUntilItIsClosed() {
        try (TestRaft raft = new TestRaft()) {
            RaftNode<Long, Long> node = raft.start(new FileCounter());
            node.propose(2L).block(PATIENCE);
            raft.moveLeadershipTo("n2");

            StepVerifier.create(node.propose(3L).map(Applied::result))
                    .expectNext(5L)
                    .expectComplete()
                    .verify(PATIENCE);
            assertThat(directories).singleElement().matches(Files::exists);
        }
    }

    @Test
    void aTrialRestoresIntoAnOpenStore(@TempDir Path directory) throws IOException {
        FileCounter counter = new FileCounter();
        counter.open(directory);

        assertThat(StateMachineTrial.restore(counter, List.of(Codec.int64().encode(7L))))
                .isNull();

        assertThat(counter.value()).isEqualTo(7);
        counter.close();
        Files.delete(directory);
    }

    @Test
    void aStoreIsRefusedAsAPart() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> cluster().asPart().check(1, 1))
                .withMessageContaining("cannot be a part");
        try (SimulatedWorld world = new SimulatedWorld(1, null)) {
            SimulatedHost host = world.newHost("n1");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> host.boot(
                            ALONE,
                            List.of(ALONE),
                            List.of(),
                            RaftConfig.defaults(),
                            new Counter(),
                            Map.of("files", new FileCounter())))
                    .withMessageContaining("DiskStateMachine");
        }
    }

    @Test
    void aVirtualNodeWithoutADirectoryRefusesAStore() {
        Scheduler none = Schedulers.immediate();
        VirtualNode.Place place = new VirtualNode.Place(
                ALONE,
                List.of(ALONE),
                List.of(),
                RaftConfig.defaults(),
                new InMemoryNetwork(none, 1).transport(),
                new InMemoryLogStore(),
                new InMemorySnapshotStore());
        VirtualNode.Clockwork clockwork =
                new VirtualNode.Clockwork(none, none, none, InstantSource.system(), () -> 0, 1);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> VirtualNode.create(place, new FileCounter(), clockwork))
                .withMessageContaining("VirtualNode.createIn");
    }
}
