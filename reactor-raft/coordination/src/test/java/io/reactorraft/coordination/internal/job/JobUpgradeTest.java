package io.reactorraft.coordination.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.RaftException;
import io.reactorraft.RaftNode;
import io.reactorraft.StateMachine;
import io.reactorraft.coordination.Coordination;
import io.reactorraft.coordination.CoordinationAdmin;
import io.reactorraft.coordination.Firing;
import io.reactorraft.coordination.Job;
import io.reactorraft.coordination.JobEvent;
import io.reactorraft.coordination.ModelGroup;
import io.reactorraft.coordination.internal.state.CoordinationState;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.testkit.TestRaft;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;

/** Jobs while some members know only version 1 of the rules. {@code MixedJobsTest} has members of the real release. */
class JobUpgradeTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Test
    void aMemberOfVersionOneGetsNoCommandThatItDoesNotKnow() {
        FirstVersion old = new FirstVersion();
        AtomicInteger members = new AtomicInteger();
        try (TestRaft raft = new TestRaft()
                .part("coordination", () -> members.incrementAndGet() == 3 ? old : Coordination.state())) {
            RaftNode<Void, Void> node = raft.node();
            Coordination coordination = Coordination.of(node);
            node.start().block(PATIENCE);
            CoordinationAdmin admin = coordination.admin();

            assertThat(admin.remembersJobs().block(PATIENCE)).isFalse();
            for (Mono<Boolean> change :
                    List.of(admin.pause("job"), coordination.lock("stock").hold(admin.freeLock("stock")))) {
                StepVerifier.create(change)
                        .expectError(RaftException.Rejected.class)
                        .verify(PATIENCE);
            }
            coordination.map("last", Codec.int64()).update("key", none -> 1L).block(PATIENCE);

            StepVerifier.create(old.commands
                            .asFlux()
                            .takeUntil(Command::hasPut)
                            .filter(each -> each.hasJob() || each.hasFree()))
                    .expectComplete()
                    .verify(PATIENCE);
        }
    }

    @Test
    void aJobWaitsForVersionTwoAndLeavesOutWhatAFastClockMayHaveRun() {
        AtomicLong firstOfVersionTwo = new AtomicLong(Long.MAX_VALUE);
        JobWorld world = new JobWorld(
                new SplittableRandom(1),
                (state, entry) -> state.apply(new Committed<>(
                        entry.term(),
                        entry.index(),
                        entry.time(),
                        entry.index() < firstOfVersionTwo.get() ? 1 : 2,
                        entry.command())),
                ModelGroup.BEGIN,
                Duration.ofSeconds(15));
        world.group().calmDown();
        world.start("other", Duration.ZERO);
        List<Firing> firings = new ArrayList<>();
        world.start("owner", Duration.ZERO)
                .schedule(
                        Job.of("job", JobTest.every(Duration.ofSeconds(20))),
                        firing -> Mono.fromRunnable(() -> firings.add(firing)));
        world.pass(Duration.ofSeconds(55));
        assertThat(world.group().newest().jobs().all()).isEmpty();
        firstOfVersionTwo.set(world.group().log().size() + 1L);
        world.pass(Duration.ofSeconds(30));

        assertThat(firings).extracting(Firing::scheduledTime).containsExactly(ModelGroup.BEGIN.plusSeconds(80));
        assertThat(world.events())
                .filteredOn(event -> event.kind() == JobEvent.Kind.UNKNOWN)
                .extracting(JobEvent::scheduledTime)
                .containsExactly(ModelGroup.BEGIN.plusSeconds(60));
    }

    /** Says that it knows version 1, and shows what it is given. */
    private static final class FirstVersion implements StateMachine<Command, Result> {
        private final CoordinationState state = new CoordinationState();
        private final Sinks.Many<Command> commands = Sinks.many().replay().all();

        @Override
        public Result apply(Committed<Command> entry) {
            commands.tryEmitNext(entry.command());
            return state.apply(entry);
        }

        @Override
        public Codec<Command> commandCodec() {
            return state.commandCodec();
        }

        @Override
        public Codec<Result> resultCodec() {
            return state.resultCodec();
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return state.snapshot();
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            return state.restore(snapshot);
        }
    }
}
