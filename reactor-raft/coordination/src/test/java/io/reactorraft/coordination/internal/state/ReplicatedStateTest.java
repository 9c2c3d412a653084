package io.reactorraft.coordination.internal.state;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.StateMachine;
import io.reactorraft.coordination.internal.session.AcquireTimeout;
import io.reactorraft.coordination.internal.session.LockRequest;
import io.reactorraft.coordination.proto.Command;
import io.reactorraft.coordination.proto.Kind;
import io.reactorraft.coordination.proto.Put;
import io.reactorraft.coordination.proto.Result;
import io.reactorraft.harness.Campaigns;
import io.reactorraft.spi.internal.BackgroundHash;
import io.reactorraft.testkit.SimulatedCluster;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Replicas agree whatever fails, none raises an alarm about its hash, and a snapshot holds the whole state. */
class ReplicatedStateTest {

    @Test
    @Tag("slow")
    void replicasAgree() {
        check(1, 40);
    }

    @Test
    void aSessionsRetryOnAStoppedNodeIsNotToldThatNothingWasApplied() {
        check(1_021, 1_021);
    }

    @Test
    @Tag("campaign")
    void replicasAgreeOverManySeeds() {
        int seeds = Campaigns.share(1_000, 1);
        check(1_000, 999 + seeds);
    }

    private static void check(long from, long to) {
        SimulatedCluster.of(FewSessions::new)
                .commands(ReplicatedStateTest::command)
                .check(from, to);
    }

    private static Command command(RandomGenerator random) {
        long session = random.nextInt(4);
        LockRequest claim = new LockRequest(
                random.nextInt(4) == 0 ? Kind.LEADERSHIP : Kind.LOCK,
                "name " + random.nextInt(4),
                random.nextInt(4) == 0 ? AcquireTimeout.NONE : AcquireTimeout.UNLIMITED,
                null);
        claim.count(random.nextInt(1, 30));
        return switch (random.nextInt(10)) {
            case 0 -> Commands.open("n" + random.nextInt(3), 1_000);
            case 1 -> Commands.beat(session);
            case 2 -> random.nextInt(3) == 0 ? Commands.end(session) : Commands.end(session, random.nextInt(3));
            case 3 ->
                Command.newBuilder()
                        .setPut(Put.newBuilder()
                                .setKey("key " + random.nextInt(3))
                                .setRevision(0))
                        .build();
            case 4, 5, 6 -> claim.release(session);
            default -> claim.acquire(session);
        };
    }

    /** Takes the number of a session for its place among those that live, which is all that a random command can hit. */
    private static final class FewSessions implements StateMachine<Command, Result>, BackgroundHash {
        private final CoordinationState state = new CoordinationState();

        @Override
        public Result apply(Committed<Command> entry) {
            Command.Builder command = entry.command().toBuilder();
            switch (command.getChangeCase()) {
                case BEAT ->
                    command.getBeatBuilder().setSession(id(command.getBeat().getSession()));
                case END ->
                    command.getEndBuilder().setSession(id(command.getEnd().getSession()));
                case ACQUIRE ->
                    command.getAcquireBuilder()
                            .setSession(id(command.getAcquire().getSession()));
                case RELEASE ->
                    command.getReleaseBuilder()
                            .setSession(id(command.getRelease().getSession()));
                default -> {}
            }
            return state.apply(
                    new Committed<>(entry.term(), entry.index(), entry.time(), entry.version(), command.build()));
        }

        private long id(long place) {
            List<Long> ids = List.copyOf(state.sessions().keySet());
            return place < ids.size() ? ids.get((int) place) : 0;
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

        @Override
        public LongSupplier captureHash() {
            return state.captureHash();
        }

        @Override
        public long hashShape() {
            return state.hashShape();
        }

        @Override
        public int version() {
            return state.version();
        }

        @Override
        public boolean needsOneThread() {
            return state.needsOneThread();
        }
    }
}
