package io.reactorraft.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.reactorraft.Codec;
import io.reactorraft.Committed;
import io.reactorraft.StateMachine;
import io.reactorraft.evolution.FirstStateMachine;
import io.reactorraft.proto.GroupState;
import io.reactorraft.proto.Part;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

class SnapshotShareTest {

    private static final class First extends Idle implements FirstStateMachine {}

    private static class Idle implements StateMachine<Long, Long> {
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
            return entry.command();
        }

        @Override
        public Flux<ByteBuffer> snapshot() {
            return Flux.empty();
        }

        @Override
        public Mono<Void> restore(Flux<ByteBuffer> snapshot) {
            return snapshot.then();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1, true,  false, false, BYTES",
        "1, false, false, true,  BYTES",
        "0,      , true,  true,  BYTES",
        "0, false, false, false, FIRST_STATE",
        "0,      , false, true,  FIRST_STATE",
        "0,      , false, false, PERHAPS_EMPTY_STATE",
        "0, true,  false, false, NOTHING"
    })
    void theApplicationsShareDependsOnTheSnapshotsVersionCommandsAndBytes(
            int writer, @Nullable Boolean hadCommands, boolean hasBytes, boolean isFirst, SnapshotShare.Kind kind) {
        GroupState.Builder group = GroupState.newBuilder().setStateVersion(writer);
        if (hadCommands != null) {
            group.setHadCommands(hadCommands);
        }
        PartState application = Machines.of(isFirst ? new First() : new Idle()).application();
        assertThat(SnapshotShare.of(group.build(), application, hasBytes).kind())
                .isEqualTo(kind);
    }

    @Test
    void aPartThatTheSnapshotDoesNotListHasItsFirstState() {
        GroupState group = GroupState.newBuilder()
                .addParts(Part.newBuilder().setName("locks").setVersion(2).setStateVersion(3))
                .build();
        assertThat(SnapshotShare.of(group, part("locks"), false))
                .isEqualTo(new SnapshotShare(SnapshotShare.Kind.BYTES, 2, 3, true));
        assertThat(SnapshotShare.of(group, part("later"), false).kind()).isEqualTo(SnapshotShare.Kind.FIRST_STATE);
    }

    private static PartState part(String name) {
        StateMachineGate calls = new StateMachineGate();
        return new PartState(Machine.of(name, new Idle(), calls), calls);
    }
}
